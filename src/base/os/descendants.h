/*
 * descendants.h - signals a command and all that it has started, if it has no process group of its own.
 *
 * A process is a *member* if its parent is one. An orphan has lost that link. So it counts if it was a member at
 * the last look, or has inherited the command's environment variable or its open file. Unlike the marks of
 * process_mark.h, these nest, and change no limit. A daemon has left the session, and does not count.
 */
#ifndef ST_DESCENDANTS_H
#define ST_DESCENDANTS_H

#include "base/pure/buffer.h"

#include <sys/types.h>

struct st_descendants {
    char setting[48]; /* NAME=VALUE, for the command's environment */
    /* private */
    pid_t wrapper, session, command;
    int fd;
    uint64_t device, inode; /* of its file; inode 0: there is none */
    struct st_buf members;  /* at the last look */
};

/* Before the fork. The command will inherit `fd`, if that is above 0. */
void st_descendants_init(struct st_descendants *d, int fd);
void st_descendants_set_command(struct st_descendants *d, pid_t command);
/* Signals the members, each parent before its children. That is the command, and the others in this process
 * group. `number` 0 sends nothing. Returns whether there was a member to signal. */
enum { ST_ANY_GROUP = 0, ST_NO_GROUP = -1 };
bool st_descendants_signal(struct st_descendants *d, pid_t group, int number);
void st_descendants_kill(struct st_descendants *d);
void st_descendants_release(struct st_descendants *d);

#endif
