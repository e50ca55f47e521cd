/*
 * land_git.h - how the lander runs Git.
 *
 * Git asks no questions and runs no hooks: a hook may come from the commit that waits to land, and
 * the check is the only command that a person has given. If the lander dies, Git is asked to end.
 */
#ifndef ST_LANDING_LAND_GIT_H
#define ST_LANDING_LAND_GIT_H

#include "base/git/git.h"
#include "runner/host/host.h"

/* The hash of a commit or a tree; "": none. */
struct land_hash {
    char text[65];
};

struct land_git {
    const char *root; /* the work tree in which `land` was started, or the composed repository */
    const char *trees_dir;   /* of the tasks; NULL: unknown */
    const char *common;      /* Git's directory that all work trees share; NULL: no repository */
    int guard_fd;            /* if above 0, local calls keep it open until they have ended */
    bool nameless;           /* Git knows no name for the committer */
    void (*tick)(void *arg); /* called while Git works */
    void *tick_arg;

    const char **settings; /* that switch configured hooks off; see land_git_begin() */
    struct st_git runner;  /* see land_git_in() */
    struct st_fault fault;

    struct st_buf out;     /* of the last st_git_do(), with a NUL behind it */
    const char *trouble;   /* why the last step has failed */
    bool remote_is_away;   /* the last fetch has failed, and not for a missing ref */
    struct st_arena texts; /* see land_format() */
};

void land_git_open(struct land_git *g, struct host *host);
/* For another repository, under the same guard. It starts no process, so `nameless` needs the next function. */
void land_git_open_beside(struct land_git *g, const struct land_git *other, const char *root);
void land_git_find_user(struct land_git *g);
void land_git_close(struct land_git *g);
/* Begins the work on a task: starts the runner over, and looks for hooks to switch off.
 * That holds until g->texts is reset. */
void land_git_begin(struct land_git *g);

/* The text lives until g->texts is reset, which is after each task. Never NULL. */
char *land_format(struct land_git *g, const char *format, ...) OUT_PRINTF(2);
/* Sets g->trouble, and returns false. */
bool land_trouble(struct land_git *g, const char *format, ...) OUT_PRINTF(2);

/* Each lends the runner, until the next call of one of them. If st_git_do() fails, it sets g->trouble. */
struct st_git *land_git_in(struct land_git *g, const char *dir);
struct st_git *land_root(struct land_git *g);
/* As land_root(), but Git goes on to its end if the lander dies. If Git is asked to end
 * just as it takes a lock, it leaves the lock behind. In the shared repository, that needs a person. */
struct st_git *land_git_to_the_end(struct land_git *g);

/* After any other function has failed with the runner: sets g->trouble, and returns false. */
bool land_git_failed(struct land_git *g);
/* st_git_no_answer() for the failure in g->trouble. */
bool land_no_answer(struct land_git *g);
/* st_git_answered() and st_git_resolve(). With false, they set g->trouble. */
bool land_git_answered(struct land_git *g) __attribute__((warn_unused_result));
bool land_resolve(struct land_git *g, const char *dir, const char *revision, struct land_hash *out);
bool land_tree_of(struct land_git *g, const char *commit, struct land_hash *out);
/* A file that the last check has left could make the next one pass, so this removes it. */
bool land_check_out(struct land_git *g, const char *tree, const char *commit);
/* Runs a Git command that needs the network. */
bool land_ask_remote(struct land_git *g, const char *const *args);

/* Line `index` of the last output. */
struct land_hash land_git_hash(const struct land_git *g, size_t index);
/* Git's own directory for a work tree. NULL: `dir` is not the top of one. */
const char *land_git_dir(struct land_git *g, const char *dir);

/* Tests kill the lander at such a point, or let something happen there. */
void land_point(const char *label);

#endif
