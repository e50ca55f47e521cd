/*
 * transcript.h - turns what a command prints into steps for people, while it runs.
 *
 * A line that is an event of a client becomes what that client's row tells of it. Other lines stay as
 * they are. So this serves any command, also a script that starts a client.
 */
#ifndef ST_CLIENTS_TRANSCRIPT_H
#define ST_CLIENTS_TRANSCRIPT_H

#include "actions/output/attempt_files.h"
#include "runner/clients/agent_costs.h"

/* A longer event has an image or a whole file in it. Bytes. */
#define TRANSCRIPT_LINE_SIZE_MAX (2u << 20)

struct client;

struct transcript {
    const struct client *client;        /* that has printed the last event; NULL: none yet */
    char conversation[COST_ID_SIZE];    /* "": it has named none */
    char doing[ATTEMPT_DOING_SIZE];     /* one line, which is safe for a terminal */
    char last_line[ATTEMPT_DOING_SIZE]; /* that was no event */
    /* private */
    struct attempt_stream *steps;
    struct transcript_line {
        struct st_buf text;
        bool is_long;   /* its beginning has been dealt with */
        bool is_hidden; /* and was that of an event */
    } lines[2];         /* of standard output, and of standard error */
};

/* Borrows `steps` until the end. `client` is the one that is expected, or NULL. */
void transcript_begin(struct transcript *t, struct attempt_stream *steps,
                      const struct client *client);
void transcript_add(struct transcript *t, int stream, struct st_str bytes);
void transcript_end(struct transcript *t);

/* --- for a client's row ----------------------------------------------------------------------- */

/* A step. `text` is a string, or a list of blocks that have a member "text". */
void transcript_tell(struct transcript *t, enum step_kind kind, const json_t *text);
/* For a client that prints the model's words in pieces. */
void transcript_tell_piece(struct transcript *t, const json_t *text);
/* `arguments` is an object, or the one argument as a string. */
void transcript_tell_call(struct transcript *t, const char *tool, const json_t *arguments);
void transcript_name_conversation(struct transcript *t, const char *id);

#endif
