/*
 * dotfiles.h - what the Git of a dotfiles repository does to the files of `share --clients`.
 *
 * Such a repository lies around the shared folder, or knows a linked file under its real name. Strata has no hooks
 * there, and cannot even know of one that is created later. So it asks that repository's index when a file has changed.
 */
#ifndef ST_DOTFILES_H
#define ST_DOTFILES_H

#include "api/files/decision/decision.h"
#include "api/files/versions/tracked.h"

/* The top of the nearest repository around the shared folder. "": there is none. */
struct st_pathname st_dotfiles_top(strata *s);

enum st_dotfiles_act {
    ST_DOTFILES_NONE,
    ST_DOTFILES_AT_WORK, /* so it is too early to tell */
    ST_DOTFILES_WRITTEN,
    ST_DOTFILES_REMOVED,
};

/* What that Git has done to a file that was just read. */
enum st_dotfiles_act st_dotfiles_last_act(struct st_tracked *t, const struct st_file_facts *facts);
/* `git clean` leaves no trace. So if a whole skill has gone from a home that is under Git, it may be the cause of all
 * that has gone there. */
void st_dotfiles_observe_cleaning(strata *s, struct st_file_facts *files, size_t count);

#endif
