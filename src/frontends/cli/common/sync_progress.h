/* sync_progress.h - shows what a long sync or join is doing, and asks before it. */
#ifndef CLI_SYNC_PROGRESS_H
#define CLI_SYNC_PROGRESS_H

#include "frontends/cli/common/cli.h"

extern const struct cli_option opt_allow_helper, opt_public;

struct sync_progress {
    const struct cli *c;
    bool wanted;
    uint64_t start_ms, due_ms;
    char step[128]; /* the current one; "": none yet */
    bool is_terminal;
};

struct sync_progress sync_progress_begin(const struct cli *c);
/* Fits the `progress` of the library's options. */
void sync_progress_show(void *progress, const char *step);
/* Until sync_progress_end(), the current step is also shown again while the library reads records or rows. */
void sync_progress_follow(struct sync_progress *progress);
void sync_progress_end(struct sync_progress *progress);
/* False without a terminal. For `move_warning`, see struct st_move_warning. */
bool sync_consent_ask(const strata_sync_offer *offer, bool with_ledger, const char *move_warning);
/* Whether --public is given, or an operator says yes now. Fits the `ask_public` of the library's options. */
int sync_public_ask(void *progress, const char *url);

#endif
