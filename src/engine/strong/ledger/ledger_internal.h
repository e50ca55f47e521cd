/*
 * ledger_internal.h - shared by the files of the ledger, whatever the engine.
 *
 * Rows beside those of the rules (engine/strong/rules/rules.h), in the order of the log:
 *   'M' .., 'W' ..                 jobs and pruned keys (ledger_notes.h)
 *   'N' ..                         positions and heads (hash_chain.c)
 *   'X' clock ns kind token name   a deadline that counts; empty value (lease_expiry.c)
 */
#ifndef ST_LEDGER_INTERNAL_H
#define ST_LEDGER_INTERNAL_H

#include "engine/core/state_rows.h"
#include "engine/store/log/log.h"
#include "engine/strong/ledger/ledger.h"
#include "engine/strong/rules/command.h"

/* Entries between two 'N' rows. Finding an entry reads at most this many others. */
#define ST_CHAIN_STEP 256u

struct st_ledger {
    struct st_order *order; /* taken */
    const struct st_env *env;
    char run_dir[ST_PATH_SIZE]; /* "": none */
    bool swept;                 /* this handle has looked for abandoned run files */
    struct st_rules rules;
    struct st_buf scratch, event_scratch; /* strings of decoded commands */
    struct st_buf raw;                    /* the encoded commands of one entry */
    struct st_buf key;                    /* of a deadline */
    struct st_buf names;                  /* of what is due */
    struct st_fault *fault;               /* the engine's */
    uint64_t tag;                         /* of the request that it works for; 0: none */
    char job[ST_NAME_SIZE_MAX + 1];       /* "": the clone is not ephemeral */
    bool announces_format;                /* see ledger_programs.h */
    /* In a cluster. */
    struct st_mark seen; /* by the last read */
    uint64_t founder, generation;
    uint64_t ask_ns;             /* until then, st_ledger_reach() repeats its answer */
    struct st_deadline none_due; /* when the handle last found no expiry */
    bool cut_off;
    /* See st_git_ledger_gather(). */
    bool is_gathering;
    struct st_buf gathered; /* entry_lines.h */
};

/* Ends a read. If it failed without a fault, sets one. */
enum st_code st_ledger_end_with(struct st_ledger *s, enum st_code code);
/* Stamps the commands with the time. Their texts are lent until the next call. */
enum st_code st_ledger_encode(struct st_ledger *s, struct st_command *commands, size_t count,
                              struct st_str raw[ST_ENTRY_COMMANDS_MAX]);
/* Encodes and orders the commands as the entry `e`, and waits.
 * Does not check the role, and adds no expiries. */
enum st_code st_ledger_order(struct st_ledger *s, struct st_entry e, struct st_command *commands,
                             size_t count, struct st_ledger_result *results);
/* If the ledger names another place, returns ST_UNAVAILABLE with a fault that names it. Else
 * ST_OK. */
enum st_code st_ledger_elsewhere(struct st_ledger *s);
/* For a shared ledger: returns ST_CONFLICT, and says how to move it out first. */
enum st_code st_ledger_refuse_move(struct st_ledger *s);

/* --- entry_tags.c ----------------------------------------------------------------------------- */

/* The last command of an entry that belongs to a request, or names its job or its format number. */
struct st_command st_tag_command(const struct st_ledger *s);
/* The highest format number of the program that has written the entry's tag, or 0. */
uint32_t st_tag_format(struct st_ledger *s, const struct st_entry *e);
/* Leaves `job` as it is if the entry names none. */
void st_tag_read_job(struct st_ledger *s, const struct st_entry *e, char job[ST_NAME_SIZE_MAX + 1]);

/* --- machines.c ------------------------------------------------------------------------------- */

/* NULL unless the engine has `numbers`. */
const struct st_machine_numbers *st_machine_numbers(struct st_ledger *s);
/* What tells this machine's clock from that of a clone. Only in a cluster. */
uint64_t st_machine_clock_name(struct st_ledger *s);
/* The first command of an entry in a cluster. */
struct st_command st_machine_origin(struct st_ledger *s);
/* Notes whether the cluster has answered a request. */
void st_machine_answered(struct st_ledger *s, bool answered);

/* --- hash_chain.c ----------------------------------------------------------------------------- */

struct st_chain {
    uint64_t position;
    uint64_t head[2];
};
static inline bool st_chain_equal(const struct st_chain *a, const struct st_chain *b)
{
    return memcmp(a, b, sizeof *a) == 0;
}
void st_chain_text(const struct st_chain *c, char out[ST_HEAD_SIZE]); /* of its head */
/* The last entry applied. */
enum st_code st_chain_read(struct st_ledger *s, struct st_chain *out);
/* Adds an entry behind *c, and writes the rows. `goes_on`: it continues after a seal. */
enum st_code st_chain_add(struct st_ledger *s, struct st_chain *c, const struct st_entry *e,
                          bool seals, bool goes_on);
/* The head at a position that is here. Between begin and end. */
enum st_code st_chain_at(struct st_ledger *s, uint64_t position, struct st_chain *out);
/* Visits the entries after a position, except for late entries after a seal. Call it between begin
 * and end. */
enum st_code st_chain_each(struct st_ledger *s, uint64_t after,
                           enum st_code (*visit)(void *arg, uint64_t position,
                                                 const struct st_entry *e),
                           void *arg);
/* The results of the entry at a position. Not within a read. */
enum st_code st_chain_results(struct st_ledger *s, uint64_t position,
                              struct st_ledger_result *results, size_t count);
bool st_entry_has_command(const struct st_entry *e, const char *opening);

/* --- lease_expiry.c ------------------------------------------------------------------------------ */

/* st_rules_apply(), which also updates the rows of deadlines. */
enum st_code st_due_apply(struct st_ledger *s, const struct st_command *c,
                          struct st_ledger_result *result);
/* What has expired by this place's clock, as commands (at most `max`). Their strings are lent until
 * the next call. Between begin and end. */
enum st_code st_due_collect(struct st_ledger *s, struct st_command *out, size_t max, size_t *count);

#endif
