/*
 * own_entities.h - the entities in which Strata keeps its own facts, and who may do what with each.
 *
 * Rules, pauses and answers are facts like a user's, so they reach other copies by the same means. But
 * Strata acts on them, so not every caller may treat them as a user's. One table says how they differ.
 *
 * Whoever handles an entity of a caller's choice asks st_own_entity(), and knows no name itself: the
 * guard of each write, the check of a secret, import, export, views, search and redaction.
 * docs/internals/format.md has the same table, and a test compares the two.
 */
#ifndef ST_CORE_OWN_ENTITIES_H
#define ST_CORE_OWN_ENTITIES_H

#include "base/pure/buffer.h"

/* All names that begin so are Strata's, also those that only a later version knows. */
#define ST_OWN_PREFIX "strata:"

/* The rules of the workspace and its channels, and their pauses. */
#define ST_RULES_ENTITY "strata:rules"
/* Its attributes are the tasks with an open question. */
#define ST_QUESTIONS_ENTITY "strata:questions"
/* The rules of landing, and the halts of its queues. */
#define ST_LANDING_ENTITY "strata:landing"
/* Under a rule of landing, its attributes are the paths that `strata append` has added to. */
#define ST_APPENDED_ENTITY "strata:appended"
/* The list of recurring tasks; see engine/causal/occurrence.h. */
#define ST_SCHEDULE_ENTITY "strata:schedule"
/* Its attributes are the tools that run only once. */
#define ST_ONCE_TOOLS_ENTITY "strata:once-tools"
/* Each attribute is an order to redact. Its value is patterns, with spaces between them. */
#define ST_REDACTIONS_ENTITY "strata:redactions"
/* With the workspace's id, this attribute of it has the erased paths. */
#define ST_ERASED_SET_PREFIX "erased-"
/* Its attributes are the last commits of the copies for which sync no longer waits. */
#define ST_RETIRED_ENTITY "strata:retired"
/* Its facts say until when each leader's name on each copy is at its usage limit. */
#define ST_USAGE_LIMIT_ENTITY "strata:usage-limit"
/* Its attributes are budgets. Each value is the amount for which a worker last found no room. */
#define ST_BUDGET_WANTED_ENTITY "strata:budget-wanted"
/* Its attributes are agents. Each value is the time until which a person waits for that agent. */
#define ST_AWAITED_ENTITY "strata:awaited"
/* Its attributes are the tokens of the failed runs that a person has accepted. */
#define ST_ACCEPTED_FAILURES_ENTITY "strata:accepted-failures"
/* Its attributes are the ids of the warnings of budgets that a person has seen. */
#define ST_BUDGET_WARNINGS_ENTITY "strata:budget-warnings"
/* Its attributes are the ids of the cases that `coordinator ack` has ended. */
#define ST_STOPS_SEEN_ENTITY "strata:other-copy-decides"
/* Its attributes are the answers to grants that were refused; see api/grants/outdated_files.h. */
#define ST_GRANT_ANSWERS_ENTITY "strata:grant-answers"
/* Its attributes are the common texts of imported plans; see engine/markdown/plan_text.h. */
#define ST_PLANS_ENTITY "strata:plans"
/* What the report points out about tasks; see actions/output/remarks.h. */
#define ST_REMARKS_ENTITY "strata:remarks"
/* The numbers that lines of a queue were written with; see engine/markdown/queue_names.h. */
#define ST_LINES_ENTITY "strata:lines"
/* The headings, prose and order of adopted queues; see engine/markdown/queue_layout.h. */
#define ST_LAYOUT_ENTITY "strata:layout"
/* Large removals from tracked files; see api/files/removals/removal_reports.h. */
#define ST_DELETIONS_ENTITY "strata:deletions"
/* Each attribute is TASK/TOKEN, of a `done` that was saved offline and refused. Its value is the agent,
 * a newline, and the result. */
#define ST_LATE_RESULTS_ENTITY "strata:late-results"
/* An attribute for the key of each period in which a call did not reach the ledger. */
#define ST_MISSED_PERIODS_ENTITY "strata:missed-periods"
/* An attribute KIND-CHECKSUM for each notice to an operator. Its value is the title, a newline, and the advice. */
#define ST_NOTICES_ENTITY "strata:notices"
/* Which replicas have a sync service, and which may be off; see api/internal/replica_states.h. */
#define ST_REPLICAS_ENTITY "strata:replicas"
/* The rule by which ephemeral clones archive; see api/storage/archiving_by_jobs.h. */
#define ST_ARCHIVE_ENTITY "strata:archive"
/* Its attributes are the public repositories that an operator has allowed; see api/internal/public_remote.h. */
#define ST_PUBLIC_ENTITY "strata:public"
/* The hashes of secrets. Every version refuses to write facts of a name that looks like a number, and
 * no task has this one. */
#define ST_SECRETS_ENTITY "#0:secrets"

/* --- names that are no entities --------------------------------------------------------------- */

/* Without a budget, `run` adds what clients report to the counter of this name and a unit, in
 * millionths. A counter has the rights of an unknown name with the prefix. */
#define ST_COST_COUNTER_PREFIX "strata:cost:"
/* With a task's name: how often a check for it has passed only on a repeat. */
#define ST_FLAKY_COUNTER_PREFIX "strata:flaky:"
/* Counts the tokens that were booked on a budget as an estimate, in millionths. */
#define REPORT_ESTIMATE_COUNTER "strata:estimate:tokens"
/* Counts the attempts that were stopped before they reported a cost. */
#define ST_STOPPED_COUNTER "strata:stopped"
/* With a unit: what was booked on budgets for those attempts, in millionths. */
#define ST_STOPPED_COST_COUNTER_PREFIX "strata:stopped:"
/* The next four are kinds of links between the items of an import. */
/* A model has made the item. The key is what a person must decide first, or "". It becomes the reason of a
 * task that is held. */
#define ST_LINK_PLANNED "strata:planned"
/* The item may be the export of a task that has no key. The key is "MS ID": when that was made, and its number. */
#define ST_LINK_EXPORTED "strata:exported"
/* The key is the number that the item's line was written with. */
#define ST_LINK_WRITTEN_AS "strata:written-as"
/* The item depends on the key, which may fit no task or several. */
#define ST_LINK_UNCLEAR "strata:unclear"
/* The claim on a review is a lock with this name and the task's. */
#define ST_REVIEW_LOCK_PREFIX "strata:review:"
/* With the ledger on a remote, a clone holds this lock while it writes the tasks of a proposal. */
#define ST_PLAN_LOCK "strata:planning"
/* A lander's turn is a lock with this name and its target's. */
#define ST_LAND_LOCK_PREFIX "land:"
/* The key of a task that merges the source into a night's branch begins so. */
#define ST_MERGE_KEY_PREFIX "strata-merge:"
/* The keys under which the ledger has a text instead of an effect (api/coordination/ledger_texts.c). */
#define ST_TEXT_KEY_PREFIX "strata:text:"
#define ST_ZONE_KEY_PREFIX ST_TEXT_KEY_PREFIX "zone:"
/* The key of a request's tag in an entry of the ledger. */
#define ST_REQUEST_TAG_KEY "strata:request"
/* The key of the note by which a release names its replica's last change. */
#define ST_RELEASED_RECORD_KEY "strata:records"
/* The key of the note by which a grant or release names the files of its lock or key. */
#define ST_GRANT_FILES_KEY "strata:files"
/* The key of the note by which a grant names the further files that its lock depends on. */
#define ST_FURTHER_FILES_KEY "strata:further-files"
/* The key of the note by which the request for a key gives the portable form of its parameters. */
#define ST_PORTABLE_KEY "strata:portable"

/* --- the table -------------------------------------------------------------------------------- */

/* Who may write the entity as a fact. Each level includes those before it. */
enum st_own_writers {
    ST_WRITTEN_BY_ITS_COMMAND, /* nobody; its own functions pass ST_APPEND_UNGUARDED */
    ST_WRITTEN_LOCALLY,        /* the C API, the command line, MCP, and edits of views */
    ST_WRITTEN_BY_SECRETS,     /* also callers on other machines, as with a user's fact */
};

/* Which local writes of its facts need a person; see api/tasks/operator_guard.h. */
enum st_own_people {
    ST_PEOPLE_NOTHING,
    ST_PEOPLE_LIFT_RULES, /* those that change a person's pause, or lift the rule for reviews */
    ST_PEOPLE_CHANGE_QUESTIONS, /* those that change or remove a question while it is open */
    ST_PEOPLE_ANSWER_CASES,     /* all, since each fact is a person's answer */
    ST_PEOPLE_ORDER_REDACTIONS, /* all but removals */
};

/* A redaction never changes the name of such an entity or of its attributes, which Strata acts on. */
enum st_own_redaction {
    ST_REDACTS_VALUES,
    ST_REDACTS_NOTHING,
};

struct st_own_entity {
    const char *name;
    enum st_own_writers writers;
    enum st_own_people for_people;
    /* An import is a write, so this needs ST_WRITTEN_LOCALLY. If an export has the entity all the same,
     * an import leaves it out and says so. */
    bool imported;
    bool exported;
    bool in_views;
    bool searched; /* by agents; a person's search finds all */
    enum st_own_redaction redaction;

    /* For ST_WRITTEN_BY_ITS_COMMAND: the error of a write, and what to do instead. */
    const char *refusal;
    const char *advice;
};

/* The last row has the name ST_OWN_PREFIX, and stands for all other names that begin so. */
extern const struct st_own_entity st_own_entities[];
extern const size_t st_own_entity_count;

/* NULL: it is a user's entity, a task, a message or a tracked file. */
const struct st_own_entity *st_own_entity(struct st_str name);

/* Whether Strata itself takes locks of this name. */
bool st_is_own_lock(struct st_str name);
/* No list shows such a key. */
bool st_is_text_key(struct st_str key);

#endif
