/* ledger_actions.h - what the actions of the ledger share with each other and with front ends. */
#ifndef ST_ACTIONS_LEDGER_ACTIONS_H
#define ST_ACTIONS_LEDGER_ACTIONS_H

#include "actions/dispatch/action.h"

/* The term of what a script holds without a process that renews it. Milliseconds. */
#define LEDGER_TERM_MS_DEFAULT (3600ull * 1000)
/* The default with `param_renewing`. It outlasts a restart of a server. An agent's other commands do not
 * extend so short a claim, so a restarted program does not keep the task of its dead predecessor. */
#define LEDGER_TERM_MS_RENEWING (120ull * 1000)

extern const struct param param_renewing;
/* The lease duration for a grant: that of `term`, or else the default. */
uint64_t ledger_term_ms(const struct action_call *call, const struct param *term,
                        uint64_t usual_ms);
/* With `param_renewing`, adds the duration to the answer of a grant. Takes and returns the answer. */
json_t *ledger_with_term(const struct action_call *call, json_t *answer, uint64_t term_ms);

extern const struct param param_op_key, param_op_result, param_grant_token;
/* The ledger keeps only a short text of these two, so they are never read from a file. */
extern const struct param param_ledger_evidence, param_ledger_reason;

#define LEDGER_EVIDENCE_MISSING "--evidence TEXT is required: say how you know the outcome"

/* Refuses a call without `param_grant_token`. `listing` is the action that shows the token, or
 * NULL. Returns a code. */
int ledger_need_token(struct action_call *call, const char *listing);
/* The value of `param_op_result`. A long result is cut, with a warning. */
struct st_str ledger_op_result(struct action_call *call);
/* The result of an action about a lock or a reservation. `member` is the JSON name of `subject`. */
int ledger_answer_held(struct action_call *call, const char *member, const char *subject,
                       uint64_t token, bool held);

/* Prepares a read of the ledger for which old data will do. If another copy decides, a note says how
 * much this one knows. It is an error if this copy knows nothing. Returns a code. */
int ledger_accept_known(struct action_call *call);

/* One line about an operation. */
void ledger_put_operation(FILE *f, const strata_operation *operation);
/* Lines that a command wrote, with control characters spelled out. */
void ledger_put_output(FILE *f, struct st_str text);

/* Anyone can read a token in `op show`. So this refuses a secret if the run with this token (0: the
 * last run) is not one of its own agents. Returns a code. */
int ledger_check_own_run(struct action_call *call, const char *key, uint64_t token);

#endif
