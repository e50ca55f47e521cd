/*
 * notify.h - sends the events of `strata notify` (docs/guides/notify.md). The sender is a child
 * process of `strata serve` or `strata sync --watch`. So a slow target delays neither, and a slow remote
 * delays no event. If several senders run, they take turns under a lock, and share their progress.
 */
#ifndef ST_NOTIFY_H
#define ST_NOTIFY_H

#include "actions/machine/notify_store.h"

/* The program that sends: the one that is running. */
struct st_pathname notify_program(void);
/* For the start of a service: ends the senders that the program before an upgrade has left in this process. */
void notify_end_inherited(void);
/* Starts the sender, unless it runs. Does not wait. The sender ends with this process. */
void notify_start(const char *program, const char *tree, const char *state_dir);
/* For a service that gives up: ends the sender, and waits until all that is due has been tried. */
void notify_finish(const char *program, const char *tree, const char *state_dir);
/* Whether these are the arguments of a sender. If so, runs it, and sets its exit status. */
bool notify_main(int argc, char **argv, int *status);

/* --- within the sender ------------------------------------------------------------------------ */

/* The time limit for one command or post. Seconds. */
#define NOTIFY_SECONDS_MAX 20

struct notifier {
    const char *tree, *state_dir;
    struct page_link link;
    char machine[STRATA_AGENT_SIZE_MAX + 1]; /* this replica's name */
    uint64_t rest_ms;                        /* after a look that finds nothing to send */
    bool may_miss_events; /* the last look may have missed some, so none counts as ended */
    json_t *unsaved;      /* the progress that could not be stored, by its path */
    int lock;             /* held during a round, and while progress is unsaved; else -1 */
};

struct notify_error {
    char text[256];
    int64_t pause_ms; /* for which the server asks; 0: none */
    bool is_gone;     /* the server says that the address does not exist */
};

/* Gives each target the member "events", and sets n->machine. False: the workspace cannot be read. */
bool notify_find_events(struct notifier *n, const json_t *targets);
/* Sends the target's next event or summary, if one is due. `events`: all that are true now and that
 * it wants, by id; null for one that can wait. Returns whether it has sent something. */
[[nodiscard]] bool notify_advance(const struct notifier *n, const json_t *target, json_t *events);
/* A new event that begins now. Takes the title. */
json_t *notify_event(const char *kind, const char *subject, json_t *title);
/* A new shell command that shows this pending item with its answers. `id` NULL: all items. */
json_t *notify_command(const struct notifier *n, const char *id);
/* Overwrites the secrets in the event. */
[[nodiscard]] bool notify_send(const struct notifier *n, const json_t *target, json_t *event,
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
