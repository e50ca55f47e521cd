/*
 * git_records.h - records travel with commits: `git fetch` brings them, and `git push` sends them first.
 *
 * Two changes of a clone, made when a person has agreed: the records' references among those that Git
 * fetches from a remote (remote.<name>.fetch), and a few lines in its hook pre-push, which all work trees
 * share. <state>/git-records has the names of the remotes, one to a line.
 */
#ifndef ST_CLI_GIT_RECORDS_H
#define ST_CLI_GIT_RECORDS_H

#include "cli/cli.h"

/* Asks the person at the terminal. */
bool git_records_ask(const char *remote);
/* Git merges tracked files with strata then, too.
 * An exit status. What a person has to do by hand is a warning. `dir`: in the repository. */
int git_records_add(struct cli *c, const char *dir, const char *remote);
/* Takes both back. */
int git_records_remove(struct cli *c, const char *dir, bool *removed);
/* Whether a person has agreed to it for this remote; NULL: for any. */
bool git_records_wanted(const char *state_dir, const char *remote);
/* Tells what is missing of what a person has agreed to. */
void git_records_check(const char *dir, const char *state_dir,
                       void (*tell)(void *arg, const char *what), void *arg);

#endif
