/*
 * hook_guard.c - the shell command with which a client calls a hook.
 *
 * A client's settings outlive the program, and serve all of a user's projects. If `strata` is
 * missing or crashes, a bare `strata hook ...` ends with a status that clients obey: Gemini
 * starts another turn without end, and Copilot denies every tool. So each call stands in a guard,
 * which lets only Strata's own refusal through. Codex runs it in the person's shell, so the guard
 * has to mean the same in sh, bash, zsh and fish.
 */
#include "runner/clients/hook_guard.h"

#include "base/pure/buffer.h"

#include <stdlib.h>

#define BARE_START "strata hook "

/* Anything else is a person's own command, which stays as it is. */
bool hook_guard_is_missing(const char *command)
{
    struct st_str words = st_str_of(command);
    return st_take_text(&words, BARE_START) &&
           strspn(words.p, "abcdefghijklmnopqrstuvwxyz- ") == words.n;
}

static bool may_interrupt(const char *bare)
{
    struct st_str words = st_str_of(bare + strlen(BARE_START));
    return st_take_text(&words, "pre-") || st_take_text(&words, "idle");
}

/* A hook must answer before its client gives up. So the guard passes a longer timeout on. */
static json_t *guarded(const char *bare, const json_t *entry)
{
    char timeout[40] = "";
    if (json_integer_value(json_object_get(entry, "timeout")) == CLIENT_LONG_HOOK_S)
        (void)snprintf(timeout, sizeof timeout, CLIENT_TIMEOUT_VARIABLE "=%d ", CLIENT_LONG_HOOK_S);

    if (!may_interrupt(bare))
        return json_sprintf("command -v strata >/dev/null || exit 0; %s%s || exit 0", timeout,
                            bare);

    /* A usage error also exits with 2. So the text has to tell. */
    return json_sprintf("/bin/sh -c '{ said=$(%s%s 2>&1 >&3); } 3>&1; case $?$said in 2*Strata:*) "
                        "printf %%s \"$said\" >&2; exit 2; esac'",
                        timeout, bare);
}

bool hook_guard_add(json_t *settings)
{
    bool changed = false;
    for (size_t i = 0; i < json_array_size(settings); i++)
        changed |= hook_guard_add(json_array_get(settings, i));

    const char *key;
    json_t *value;
    json_object_foreach(settings, key, value)
    {
        bool is_command = strcmp(key, "command") == 0 || strcmp(key, "bash") == 0;
        if (is_command && hook_guard_is_missing(json_string_value(value)))
            changed |= json_object_set_new(settings, key,
                                           guarded(json_string_value(value), settings)) == 0;
        else
            changed |= hook_guard_add(value);
    }
    return changed;
}

const char *hook_guard_text(const struct client_place *at, const char *text)
{
    json_auto_t *settings = json_loads(text, 0, NULL);
    if (!hook_guard_add(settings))
        return text;

    char *dumped = json_dumps(settings, JSON_COMPACT);
    out_need_memory(dumped != NULL);
    text = client_format(at, "%s\n", dumped);
    free(dumped);
    return text;
}
