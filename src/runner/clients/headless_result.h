/* headless_result.h - reads a headless client's answer, error and its cause from its output. */
#ifndef ST_HEADLESS_RESULT_H
#define ST_HEADLESS_RESULT_H

#include "runner/clients/headless_denials.h"
#include "runner/clients/job_cause.h"
#include "runner/clients/json_events.h"

#define HEADLESS_ERROR_SIZE 400
/* A leader believes that a job has got through if it lasts a minute. So this must be well below that. */
#define HEADLESS_BEGIN_MS_MAX 30000

/* How far a client's events say that it has come. */
enum headless_turn {
    HEADLESS_IN_TURN,
    HEADLESS_AT_TOOL_CALL, /* the model has stopped to call a tool, and has not gone on */
    HEADLESS_TURN_ENDED,
};

struct headless_result {
    const struct client *started; /* the caller may set it; NULL: the command is the user's own */
    struct st_buf answer;         /* the client's last words; may be empty */
    bool has_answer; /* false: it printed no event of a client, so its output is the answer */
    bool failed;     /* it reports an error, or has exited with 0 in the middle of a turn */
    char error[HEADLESS_ERROR_SIZE]; /* why, on one line; may be "" */
    enum job_cause cause;            /* of that failure; never CAUSE_DISK */
    uint64_t limit_ends_ms; /* on the wall clock; 0: it named no time, or one in the past */
    size_t answer_size_max; /* of a longer answer, one byte more is kept; the caller may raise it */
    struct headless_denials denials;
    bool is_at_spending_limit; /* it has failed because of its limit_option */
    /* These four are always up to date. */
    bool has_ended;
    bool is_finished;        /* its last event has ended its turn */
    enum job_cause retrying; /* its last event says that it tries again, for this cause */
    bool cannot_begin;       /* it has tried so for HEADLESS_BEGIN_MS_MAX, and has made no step */
    /* for a client's row */
    bool has_stepped;  /* the model has answered */
    bool was_finished; /* before this event */
    enum headless_turn turn;
    uint64_t now_ms;
    enum job_cause announced; /* an earlier event has named the cause of the failure that follows */
    bool exits_with_http_status; /* after this failure; the system keeps one byte of it */
    /* private */
    bool has_own_events; /* of the client that was started */
    uint64_t first_retry_ms;
    struct json_events events;
};

/* The events tell which client prints them, so this serves any command. */
void headless_result_begin(struct headless_result *r);
/* Takes the next bytes of standard output. `now_ms` is the wall clock. */
void headless_result_add(struct headless_result *r, struct st_str bytes, uint64_t now_ms);
/* Reads the last line. Only then are the members final. */
void headless_result_end(struct headless_result *r, int exit_status);
void headless_result_release(struct headless_result *r);

/* --- for a client's row ----------------------------------------------------------------------- */

#define HTTP_TOO_MANY_REQUESTS 429

/* The longest limits are those of a month. A later time is a fault, and must not stop a fleet. */
#define HEADLESS_LIMIT_MS_MAX (32ull * 24 * 3600 * 1000)

#define HEADLESS_MEMBERS_MAX 2

/* Clients share some types, and any command may print JSON. So an event needs its members too. */
struct headless_event {
    const char *type; /* "": it has none */
    const char *members[HEADLESS_MEMBERS_MAX];
    void (*read)(struct headless_result *r, const json_t *event);
};

/* The `read` of an event that says only that a turn is under way. */
void headless_read_progress(struct headless_result *r, const json_t *event);

/* Both copy the text. Anything but a JSON string counts as "". */
void headless_result_set_answer(struct headless_result *r, const json_t *text);
void headless_result_extend_answer(struct headless_result *r, const json_t *text);
void headless_result_fail(struct headless_result *r, const char *why, enum job_cause cause);
/* The client tries again by itself. That holds until its next event. */
void headless_result_retry(struct headless_result *r, enum job_cause cause);
/* A client may recover from an error by itself, so this clears an earlier failure. */
void headless_result_succeed(struct headless_result *r);

/* What a model's service means by an HTTP status (0: there was none), and the message that came with it. */
enum job_cause headless_cause_of_status(json_int_t status, const char *message);

/* For a client that has no code for an error, but writes the beginning of its message itself. */
struct headless_words_of_cause {
    const char *beginning; /* NULL ends a list */
    enum job_cause cause;
};

enum job_cause headless_cause_of_words(const struct headless_words_of_cause *list,
                                       const char *message);

#endif
