/*
 * notify.h - sends the events of `strata notify` (docs/guides/notify.md). The sender is a second
 * process of strata-serve, so that a slow target never delays the page.
 */
#ifndef ST_SERVE_NOTIFY_H
#define ST_SERVE_NOTIFY_H

#include "actions/machine/notify_store.h"

/* For the server: starts the sender, if there are targets and it does not run. Does not wait. */
void notify_step(const char *program, const char *tree, const char *state_dir,
                 const struct page_link *link);
/* Whether these are the arguments of a sender. If so, runs it, and sets its exit status. */
bool notify_main(int argc, char **argv, int *status);

/* --- within the sender ------------------------------------------------------------------------ */

/* The time limit for one command or post. Seconds. */
#define NOTIFY_SECONDS_MAX 20

struct notifier {
    const char *tree, *state_dir;
    struct page_link link;
};

struct notify_error {
    char text[256];
    int64_t pause_ms; /* for which the server asks; 0: none */
    bool is_gone;     /* the server says that the address does not exist */
};

/* Sends the target's next event or summary, if one is due. `events`: all that are true now and that
 * it wants, by id. Returns whether it has sent something. */
bool notify_advance(const struct notifier *n, const json_t *target, json_t *events);
/* A new event that begins now. Takes the title. */
json_t *notify_event(const char *kind, const char *subject, json_t *title);
bool notify_send(const struct notifier *n, const json_t *target, json_t *event,
                 struct notify_error *error);

/* The start of a server's answer or a program's output; enough for the headers of any service. */
struct notify_output {
    char text[32768];
};

/* Drops what does not fit. */
void notify_output_add(struct notify_output *output, struct st_str bytes);
/* `output` may be NULL. */
bool notify_run(const char *const *argv, struct st_str input, struct notify_output *output,
                struct notify_error *error);
/* Whether the answer, with its headers, accepts the post. Overwrites the text. If it is no answer
 * of HTTP, *error stays as it is. */
bool notify_answer_read(char *answer, uint64_t now_ms, struct notify_error *error);
/* `header` names the type of the body. */
bool notify_post(const char *url, const char *header, const char *body, struct notify_error *error);

#endif
