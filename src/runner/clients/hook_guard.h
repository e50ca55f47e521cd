/* hook_guard.h - the guard around `strata hook`, for the time when the program is missing. */
#ifndef ST_CLIENTS_HOOK_GUARD_H
#define ST_CLIENTS_HOOK_GUARD_H

#include "runner/clients/client_settings.h"

/* Whether the command calls a hook without a guard. It may be NULL. */
bool hook_guard_is_missing(const char *command);
/* Guards each bare call in the settings. Returns whether there was one. */
bool hook_guard_add(json_t *settings);
/* The same for a text, which need not be JSON. The result lives as long as at->texts and the text. */
const char *hook_guard_text(const struct client_place *at, const char *text);

#endif
