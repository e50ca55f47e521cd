/* cases_internal.h - one case of cases.h while it is built. case_kinds.c knows what each kind means. */
#ifndef ST_CASES_INTERNAL_H
#define ST_CASES_INTERNAL_H

#include "cases/cases.h"

/* Held-up tasks that a case names; it counts all of them. */
#define OUT_HELD_UP_NAMED 20

struct out_case {
    enum out_case_kind kind;
    json_t *json;        /* the brief members, until the case is described */
    const char *subject; /* lent by `json` */
    uint64_t since_ms;
    json_t *evidence, *answers;
    json_t *held_up; /* the tasks by their ids; the first ones have their titles */
    size_t held_up_count;
    bool failed; /* memory ran out; as with st_buf, the caller checks it once */
};

struct out_cases {
    strata *s;
    const struct out_waiting_query *query;
    struct out_case *list;
    size_t count, cap;
    bool ledger_damaged; /* so the kinds that need the ledger cannot be read */
};

/* --- case_kinds.c: three steps, each more costly. They return a code of strata.h. ----------- */

int out_cases_find(struct out_cases *all);
int out_case_weigh(strata *s, struct out_case *c); /* fills held_up */
int out_case_describe(strata *s, struct out_case *c);

/* The first and the last step for OUT_BUDGET and OUT_COST (kind_budget.c). */
int out_budget_cases_find(struct out_cases *all);
int out_budget_case_describe(strata *s, struct out_case *c);
/* The same for OUT_COMMAND (kind_command.c), and for OUT_STOP_KINDS (kind_stop.c). */
int out_command_case_find(struct out_cases *all);
int out_command_case_describe(strata *s, struct out_case *c);
int out_stop_cases_find(struct out_cases *all);
int out_stop_case_describe(strata *s, struct out_case *c);
/* The same for OUT_CYCLE (kind_cycle.c). */
int out_cycle_cases_find(struct out_cases *all);
int out_cycle_case_describe(strata *s, struct out_case *c);
/* The same for OUT_QUESTION and OUT_STOPPED (kind_request.c). */
int out_request_cases_find(struct out_cases *all);
int out_request_case_describe(strata *s, struct out_case *c);
/* The same for OUT_KEY (kind_key.c). */
int out_key_cases_find(struct out_cases *all);
void out_key_case_describe(struct out_case *c);
/* The same for OUT_RECURRING (kind_recurring.c). */
int out_recurring_cases_find(struct out_cases *all);
int out_recurring_case_describe(strata *s, struct out_case *c);
/* The three steps for OUT_LANDING and OUT_UNLANDED (kind_landing.c); only the former is weighed. */
int out_landing_cases_find(struct out_cases *all);
int out_landing_case_weigh(strata *s, struct out_case *c);
int out_landing_case_describe(strata *s, struct out_case *c);

static inline bool out_case_is_stop(const struct out_case *c)
{
    return (OUT_STOP_KINDS & 1U << c->kind) != 0;
}

/* --- case_building.c ----------------------------------------------------------------------------------- */

bool out_cases_want(const struct out_cases *all, enum out_case_kind kind);
/* Adds a case if the query wants it. Takes title and evidence. id NULL: KIND:SUBJECT:TIME. */
int out_cases_add(struct out_cases *all, enum out_case_kind kind, const char *id,
                  const char *subject, uint64_t since_ms, json_t *title, json_t *evidence);
void out_cases_release(struct out_cases *all);

/* Takes the value. */
void out_case_set(struct out_case *c, json_t *object, const char *key, json_t *value);
/* Adds a text to what people see of the evidence, unless it is empty. */
void out_case_show(struct out_case *c, const char *label, const char *text);

/* The subject of the case goes between the command and its options. */
struct out_call {
    const char *command[3], *options[5];
    const char *subject; /* in place of that of the case; "": none */
    bool unguarded;      /* it is safe at any time, so it goes without --case */
};
struct out_answer {
    const char *name, *label;
    struct out_call call;
    const char *input; /* the question, if the last option stands for what the person types */
    bool reads_files;  /* that option reads @FILE and `-` */
    struct out_call undo;
    bool terminal; /* the page does not run it */
};
/* The list ends with a NULL name. */
void out_case_offer(struct out_case *c, const struct out_answer *answers);

#endif
