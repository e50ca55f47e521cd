/* headless_result.h - reads a headless client's answer, error and usage limit from its output. */
#ifndef ST_HEADLESS_RESULT_H
#define ST_HEADLESS_RESULT_H

#include "clients/json_events.h"

#define HEADLESS_ERROR_SIZE 400

struct headless_result {
    struct st_buf answer; /* the client's last words, without a NUL; may be empty */
    bool has_answer;      /* false: it printed no event of a client, so its output is the answer */
    bool failed;          /* it reports an error, whatever its exit status is */
    char error[HEADLESS_ERROR_SIZE]; /* why, on one line; may be "" */
    bool limited;                    /* it has failed at a usage limit */
    uint64_t limit_ends_ms; /* on the wall clock; 0: it named no time, or one in the past */
    /* private */
    uint64_t now_ms;
    bool gemini_failed;
    struct json_events events;
};

/* The events tell which client prints them, so this serves any command. */
void headless_result_begin(struct headless_result *r);
/* Takes the next bytes of standard output. `now_ms` is the wall clock. */
void headless_result_add(struct headless_result *r, struct st_str bytes, uint64_t now_ms);
/* Reads the last line. Only then are the members final. */
void headless_result_end(struct headless_result *r, int exit_status);
void headless_result_release(struct headless_result *r);

#endif
