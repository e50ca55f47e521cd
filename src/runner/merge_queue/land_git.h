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
    const char *root;        /* the work tree in which `land` was started */
    const char *trees_dir;   /* of the tasks; NULL: unknown */
    const char *common;      /* Git's directory that all work trees share; NULL: no repository */
    int guard_fd;            /* if above 0, local calls keep it open until they have ended */
    bool nameless;           /* Git knows no name for the committer */
    void (*tick)(void *arg); /* called while Git works */
    void *tick_arg;

    const char **settings; /* that switch configured hooks off; see land_git_begin() */
    struct st_fault fault; /* see land_git_runner() */

    struct st_buf out, err; /* of the last call, each with a NUL behind it */
    const char *trouble;    /* why the last step has failed */
    bool remote_is_away;    /* the last fetch has failed, and not for a missing ref */
    struct st_arena texts;  /* see land_format() */
};

struct land_call {
    const char *dir;
    const char *const *args; /* end with NULL */
    struct st_str input;
    bool network;
    const char *name;   /* for messages; NULL: the first argument */
    const char *script; /* if set, sh runs this with `args`; its `git` has the same settings */
};

void land_git_open(struct land_git *g, struct host *host);
void land_git_close(struct land_git *g);
/* Begins the work on a task: looks for hooks to switch off. It holds until g->texts is reset. */
void land_git_begin(struct land_git *g);

/* The text lives until g->texts is reset, which is after each task. Never NULL. */
char *land_format(struct land_git *g, const char *format, ...) OUT_PRINTF(2);
/* Sets g->trouble, and returns false. */
bool land_trouble(struct land_git *g, const char *format, ...) OUT_PRINTF(2);

/* Both return the exit status, or -1. Unless that is 0, they set g->trouble. */
int land_git_call(struct land_git *g, const struct land_call *call);
int land_git(struct land_git *g, const char *dir, ...) __attribute__((sentinel));
/* As land_git(), in g->root, but Git goes on to its end if the lander dies. If Git is asked to end
 * just as it takes a lock, it leaves the lock behind. In the shared repository, that needs a person. */
int land_git_to_the_end(struct land_git *g, ...) __attribute__((sentinel));

/* For the questions of git/, in g->root. After a failure, call land_git_failed(), which sets g->trouble
 * and returns false. */
struct st_git land_git_runner(struct land_git *g);
bool land_git_failed(struct land_git *g);

/* Whether the text is a whole hash. Only such a text from a record is given to Git. */
bool land_is_hash(const char *text);
/* Line `index` of the last output. */
struct land_hash land_git_hash(const struct land_git *g, size_t index);
/* Git's own directory for a work tree. NULL: `dir` is not the top of one. */
const char *land_git_dir(struct land_git *g, const char *dir);

/* Tests kill the lander at such a point, or let something happen there. */
void land_point(const char *label);

#endif
