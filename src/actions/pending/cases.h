/*
 * cases.h - what needs a person. A *case* is one such thing: a task that failed for good, a question,
 * an operation in doubt, two values of a fact, a halted queue, a copy that refuses work.
 *
 * There is one list of them. `pending`, `status`, `prime`, `top`, `notify`, the report, the page and
 * strata://pending all read it here. docs/reference/cases.md describes the fields of a case.
 *
 * Cases are derived from the log and the ledger, and never stored. So a case ends when its cause ends,
 * on every copy, and a crash cannot leave one behind. A conflict has the id of strata_pending. Other
 * ids are KIND:SUBJECT:TIME, so a task that fails again is a new case. An *alias* is an id that the same
 * case had earlier, or has for an older version.
 *
 * The list is made in three steps, each more costly. A brief query takes only the first.
 *
 *   find       the id, the title and the time of each case
 *   weigh      the tasks that it blocks; they decide the order
 *   describe   the evidence, the answers, and what happens without one; only for the cases shown
 *
 * An *answer* is a command line of `strata`, with the id in --case. Nothing in this folder runs it, or
 * changes the workspace. If the case has ended meanwhile, that command refuses, and case_settled() says
 * who was first.
 *
 *   case_list.c       takes the steps and orders the cases; finds out how one was settled
 *   case_kinds.c      the table that leads from a kind to its steps
 *   kind_*.c          the steps of one kind, or of a few related ones
 *   case_building.c   what those share
 *   case_identity.c   one id for an event that has several records
 *   case_text.c       a case as lines, into the caller's stream
 *   overlaps.h        the conflicts of one file, which are shown and answered together
 *
 * A new kind needs a value below, its name in case_kind_names, a file, and a row in that table.
 */
#ifndef ST_CASES_H
#define ST_CASES_H

#include "actions/output/json.h"
#include "engine/core/own_entities.h"

enum case_kind {
    CASE_CONFLICT,
    CASE_OVERLAP,
    CASE_DOUBT,
    CASE_APPROVAL,
    CASE_FAILED,
    CASE_REVIEW,
    CASE_SILENT,
    CASE_REMOVAL,
    CASE_BUDGET,
    CASE_COST,
    CASE_COMMAND,
    CASE_STORAGE,
    CASE_COORDINATOR,
    CASE_CLUSTER,
    CASE_CYCLE,
    CASE_QUESTION,
    CASE_STOPPED,
    CASE_KEY,
    CASE_RECURRING,
    CASE_LANDING,
    CASE_UNLANDED,
    CASE_QUARANTINE,
    CASE_BYPASS,
    CASE_GUARDED,
    CASE_REQUEST,
    CASE_FILE,
    CASE_DEPENDENCY,
    CASE_DELETION,
    CASE_LATE,
    CASE_STRANDED,
    CASE_REPLICA,
    CASE_KINDS
};
extern const char *const case_kind_names[CASE_KINDS]; /* "conflict", ... */
/* Of the diff that a case of guarded files shows. */
#define CASE_LABEL_GUARDED "guarded changes"
/* The id of a deletion is this, and its key. */
#define CASE_DELETION_PREFIX "deletion:"
/* The kinds that stop a whole copy. */
#define CASE_STOP_KINDS (1U << CASE_STORAGE | 1U << CASE_COORDINATOR | 1U << CASE_CLUSTER)
/* The subject of a stop, of the kind `coordinator` if that remote has the ledger, and otherwise `storage`. */
#define CASE_REMOTE_REFUSES "remote-refuses"

struct case_query {
    unsigned kinds; /* 1 << CASE_DOUBT | ...; 0: all */
    const char *id; /* only this case; NULL: all */
    size_t limit;   /* 0: all */
    bool brief;     /* skips the costly parts: blocked tasks, evidence and answers */
    /* Cases that can wait come last, and the overlaps of a file count once towards the limit. */
    bool for_people;
    bool unseen; /* instead of the large removals that need an answer, those that were meant */
    bool with_aliases; /* adds the member "aliases"; those of a conflict are ID@SINCE */
};

/* Sets *out to a new {"cases", "more", "total", "counts"}, the most blocking and oldest case first.
 * Returns a code of strata.h. */
int cases_list(strata *s, const struct case_query *query, json_t **out);

/* Sets *out to a new array of the large removals that only `pending --unseen` lists. */
int cases_unseen_removals(strata *s, json_t **out);

/* False: the id is not KIND:SUBJECT:TIME. */
bool case_id_split(const char *id, enum case_kind *kind, char subject[STRATA_NAME_SIZE_MAX + 1],
                   uint64_t *since_ms);

/* For a case that is no longer open: sets *out to the timeline entry that settled it, or NULL. */
int case_settled(strata *s, const char *id, json_t **out);
/* For such a case without that entry: how it has ended, as a new string. NULL: the id is malformed. */
json_t *case_ending(strata *s, const char *id);
/* For such a case: the open one that continues it, such as the rest of its files. A new object, or NULL. */
json_t *case_successor(strata *s, const char *id);

/* A case for people, with its answers. Shows at most `lines_max` lines of each text (0: all). */
void case_put(FILE *f, const json_t *one, size_t lines_max);
/* The same for an array of cases. The overlaps of a file stand together, with answers for all of them. */
void cases_put(FILE *f, const json_t *cases, size_t lines_max);
/* One case without the title and the answers. */
void case_put_evidence(FILE *f, const json_t *one, size_t lines_max);

/* --- parts of cases --------------------------------------------------------------------------- */

/* Sets *out to a new object: by token, {"key", "ended_ms"} of each failure that is not accepted. */
int cases_failed_commands(strata *s, json_t **out);
/* Sets *out to a new object with {"agent", "tasks", "locks", "reservations"} for each holder. */
int cases_holders(strata *s, json_t **out);
json_t *case_pending_json(const strata_pending *p);
/* One of its items, with its origin. Ends the line. */
void case_put_candidate(FILE *f, const json_t *item, bool whole);
/* "strata" and these arguments, quoted for a shell. */
json_t *case_command_json(const json_t *argv);
/* Sets *out to a new array of the operations that only this ledger in quarantine has. */
int cases_lost_operations(strata *s, const char *name, json_t **out);
/* One of them for people, as a new string. */
json_t *case_lost_operation_line(const json_t *operation);

#endif
