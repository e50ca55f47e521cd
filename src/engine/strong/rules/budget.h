/*
 * budget.h - budgets: the ledger decides on amounts as it does on effects.
 *
 * A spend is an operation. `set-aside` follows its grant in the same entry, and makes a line if all
 * limits have room. Only then may the executor ask to start. The line then follows its operation:
 *
 *   the operation                          the line
 *   is granted, runs or is in doubt        SET_ASIDE, also across a reissue
 *   is committed                           SPENT; UNSETTLED until `spend-settle` if the cost is unknown
 *   has no effect and no executor          RETURNED
 *
 * Operations never read these rows. So an earlier release reaches the same verdicts, and what it does
 * to an operation moves the line too.
 *
 * Each budget has its own time, which only a person can turn back. So no clock opens a period twice.
 * After a forced move, a budget is frozen until `budget-confirm` says what the lost part has spent.
 *
 *   'E' budget 0                        the budget and its limits
 *   'J' budget 0 number                 a line
 *   'G' budget 0 limit start name 0     the sums of a limit's lines in one period; the name is that
 *                                       of an agent or task if the limit is for each
 *   'S' key 0                           budget and number of the key's last line
 *   'I' key 0                           that line is unsettled; empty value
 */
#ifndef ST_BUDGET_H
#define ST_BUDGET_H

#include "engine/strong/rules/rules.h"

/* Each spend checks all limits of its budget, that of the whole included. */
#define ST_BUDGET_LIMITS_MAX 32
/* Of the name of a budget, a unit and a pattern. Bytes. */
#define ST_BUDGET_WORD_SIZE_MAX ST_AGENT_SIZE_MAX

struct st_limit {
    char pattern[ST_BUDGET_WORD_SIZE_MAX + 1]; /* "": the whole budget */
    bool of_tasks, each;
    enum st_per per;
    uint64_t amount;
};

struct st_budget {
    char name[ST_BUDGET_WORD_SIZE_MAX + 1], unit[ST_BUDGET_WORD_SIZE_MAX + 1];
    uint64_t ask_above; /* UINT64_MAX: never */
    uint64_t time_ms;
    uint64_t clock, clock_ns; /* a boot clock at that time */
    uint64_t generation;      /* in which it was made or confirmed */
    uint64_t lines;
    size_t count; /* of limits; 0: it was removed. The first is that of the whole. */
    struct st_limit limits[ST_BUDGET_LIMITS_MAX];
};

enum st_spend_state { ST_SPEND_SET_ASIDE, ST_SPEND_UNSETTLED, ST_SPEND_SPENT, ST_SPEND_RETURNED };
enum st_cost { ST_COST_FIXED, ST_COST_UP_TO, ST_COST_UNKNOWN, ST_COST_REPORTED };

/* A line. */
struct st_spend {
    char key[ST_NAME_SIZE_MAX + 1], agent[ST_NAME_SIZE_MAX + 1], task[ST_NAME_SIZE_MAX + 1];
    enum st_spend_state state;
    enum st_cost known;
    uint64_t number, time_ms, asked, cost;
};

struct st_sums {
    uint64_t spent, set_aside;
};

/* --- budget_rows.c: a visitor may use the store ------------------------------------------------- */

/* After ST_NOT_FOUND, *out is a budget without limits. */
enum st_code st_budget_read(struct st_rules *l, struct st_str name, struct st_budget *out);
enum st_code st_budget_write(struct st_rules *l, const struct st_budget *b);
typedef enum st_code st_budget_visit(void *arg, const struct st_budget *b);
enum st_code st_budget_each(struct st_rules *l, st_budget_visit *visit, void *arg);

/* The last line of a key, and its budget. */
enum st_code st_spend_read(struct st_rules *l, struct st_str key, struct st_budget *b,
                           struct st_spend *out);
/* `last`: it is the last line of its key. */
enum st_code st_spend_write(struct st_rules *l, const struct st_budget *b,
                            const struct st_spend *line, bool last);
typedef enum st_code st_spend_visit(void *arg, const struct st_budget *b,
                                    const struct st_spend *line);
enum st_code st_spend_each(struct st_rules *l, const struct st_budget *b, st_spend_visit *visit,
                           void *arg);
enum st_code st_spend_each_unsettled(struct st_rules *l, st_spend_visit *visit, void *arg);

/* The sums that a line counts in, under the limit with this index. */
enum st_code st_sums_read(struct st_rules *l, const struct st_budget *b, size_t index,
                          const struct st_spend *line, struct st_sums *out);
enum st_code st_sums_write(struct st_rules *l, const struct st_budget *b, size_t index,
                           const struct st_spend *line, struct st_sums sums);
/* The highest sums of a limit at that time. */
enum st_code st_sums_highest(struct st_rules *l, const struct st_budget *b, size_t index,
                             uint64_t time_ms, struct st_sums *out);
enum st_code st_sums_clear(struct st_rules *l, const struct st_budget *b);

/* Cuts a text that does not fit. */
void st_budget_text(char *out, size_t size, struct st_str text);

/* --- budget_rules.c --------------------------------------------------------------------------- */

struct st_sums st_spend_sums(const struct st_spend *line);
uint64_t st_limit_left(const struct st_limit *limit, struct st_sums sums);
bool st_budget_is_frozen(const struct st_head *h, const struct st_budget *b);
/* Whether the wall clock of the command has gained much on its boot clock since the budget's time. */
bool st_budget_clock_jumped(const struct st_budget *b, const struct st_command *c);
/* The index of the limit that a command means; b->count if there is none. */
size_t st_limit_find(const struct st_budget *b, const struct st_command *c);

/* Whether a budget allows a `set-aside`. */
struct st_budget_room {
    enum {
        ST_ROOM_ENOUGH,
        ST_ROOM_NO_BUDGET,
        ST_ROOM_FROZEN,
        ST_ROOM_WRONG_CLOCK,
        ST_ROOM_SHORT
    } is;
    struct st_spend line; /* that it would make */
    size_t index;         /* of the limit that is short */
    struct st_sums sums;
    uint64_t left;    /* the least of all limits that apply */
    uint64_t unspent; /* the same with what is set aside, and without limits for `each` */
};
enum st_code st_budget_room(struct st_rules *l, const struct st_head *h, const struct st_budget *b,
                            const struct st_command *c, bool wrong_clock,
                            struct st_budget_room *out);

enum st_code st_budget_apply(struct st_rules *l, const struct st_head *h,
                             const struct st_command *c, struct st_ledger_result *out);
/* Moves the line of an operation that has changed. Of its strings, it reads only the key. */
enum st_code st_spend_follow(struct st_rules *l, const struct st_operation *o);

#endif
