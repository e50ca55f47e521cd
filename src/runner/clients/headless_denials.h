/* headless_denials.h - the commands that a client has not let its agent run, and how a person allows them. */
#ifndef ST_HEADLESS_DENIALS_H
#define ST_HEADLESS_DENIALS_H

#include "runner/clients/headless_command.h"

/* The first few show what is missing. All of them have to fit into a line of `run`. */
#define HEADLESS_DENIALS_MAX  3
#define HEADLESS_COMMAND_SIZE 100
/* A model may ask for several calls at once. */
#define HEADLESS_CALLS_MAX 8

struct headless_denials {
    const struct client *client; /* that has denied them */
    char commands[HEADLESS_DENIALS_MAX][HEADLESS_COMMAND_SIZE];
    size_t count;
    /* For a client whose denial names only the call: its last calls, in a ring. */
    struct {
        uint64_t id; /* a checksum */
        char command[HEADLESS_COMMAND_SIZE];
    } calls[HEADLESS_CALLS_MAX];
    size_t call_count;
};

/* Copies the command, unless it is "" or known. */
void headless_denials_add(struct headless_denials *d, const struct client *client,
                          const char *command);
/* Keeps the command of a call, for the second function. A call without one is ignored. */
void headless_denials_note_call(struct headless_denials *d, const char *id, const char *command);
void headless_denials_add_call(struct headless_denials *d, const struct client *client,
                               const char *id);
/* Appends one line without its end: "was denied `COMMAND`; to allow that: ...". */
void headless_denials_describe(const struct headless_denials *d, struct st_buf *out);

#endif
