/*
 * git_home.h - the ledger's *home*: the address (git_address.h) of the one repository that may order it.
 *
 * A generation on a remote begins at the place "git:WORKSPACE ADDRESS", and a seal names the next place. So
 * the home is in the ledger's head, and every copy of the ref has it too. The place of a ledger that 0.7.0
 * began has no address; then the home in the project's file counts, if it has one.
 *
 * Invariant: a replica pushes the ledger only to the home that its copy names. These functions need a turn.
 */
#ifndef ST_GIT_HOME_H
#define ST_GIT_HOME_H

#include "base/git/git_address.h"
#include "engine/strong/ledger/git_engine.h"

#define ST_GIT_PLACE_PREFIX "git:"

/* Of the copy, or else of the project. "": neither names one. False: the ledger is on no remote. */
bool st_git_home_find(struct st_git_engine *g, char out[ST_PATH_SIZE]);

/* A repository that may be the home. */
struct st_git_candidate {
    const char *remote;
    bool is_in_use;              /* the replica has the ledger on that remote */
    char address[ST_PATH_SIZE];  /* where a push goes */
    char pin[ST_PATH_SIZE];      /* a setting that holds a push to that address, or "" */
    char tip[ST_OBJECT_ID_SIZE]; /* of its ledger; "": it has none */

    /* After ST_GIT_HOME_IS_UNREACHED. */
    bool home_wants_login;
    char home_says[160];
};
/* Sets the address. Fails for a remote helper that no operator has allowed. */
enum st_code st_git_candidate_locate(struct st_git_engine *g, struct st_git_candidate *c);

enum st_git_relation { ST_GIT_IS_HOME, ST_GIT_IS_ANOTHER, ST_GIT_HOME_IS_UNREACHED };
/* May push a marker. Remembers an address that has turned out to be the home. */
enum st_code st_git_home_compare(struct st_git_engine *g, struct st_git_candidate *c,
                                 const char *home, enum st_git_relation *out);
/* Fails, and tells an operator what to do. */
enum st_code st_git_home_refuse(struct st_git_engine *g, const struct st_git_candidate *c,
                                const char *home, enum st_git_relation relation);

/* The address at which this replica last used that home ("": a ledger without one). False: none. */
bool st_git_home_recall(const struct st_git_engine *g, const char *home, char out[ST_PATH_SIZE]);
void st_git_home_remember(struct st_git_engine *g, const char *home, const char *address);

/* Until st_git_visit_end(), the engine's requests go to another repository than usual. */
struct st_git_visit {
    struct st_git_engine *g;
    struct st_shared_settings usual;
    const char *const *usual_git_settings;
    char way[ST_PATH_SIZE]; /* a remote's name, or an address */
    char rewriting[2 * ST_PATH_SIZE];
    const char *git_settings[2];
};
void st_git_visit_remote(struct st_git_engine *g, const char *remote, struct st_git_visit *out);
/* False: only a remote helper could reach it. The visit has to be ended nevertheless. */
bool st_git_visit_home(struct st_git_engine *g, const char *home, struct st_git_visit *out);
void st_git_visit_end(struct st_git_visit *visit);

/* Judges by the last known address, without asking Git. False if there is none. */
bool st_git_home_uses_no_ssh(const struct st_git_engine *g);

#endif
