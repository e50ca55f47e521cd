/*
 * task_fields.c - see task_fields.h.
 *
 * Every copy applies a redaction by itself, and all must reach the same bytes. So ESSENTIAL must
 * never change for a name that a released version can meet; a new field has to do without it.
 */
#include "engine/causal/task_fields.h"

#include "engine/causal/task.h"

enum {
    ON_ADD = STRATA_FIELD_ON_ADD,
    ON_UPDATE = STRATA_FIELD_ON_UPDATE,
    WRITABLE = ON_ADD | ON_UPDATE,
    RULE = STRATA_FIELD_RULE,
    PLAIN = STRATA_FIELD_PLAIN,
    LARGE = STRATA_FIELD_LARGE,
    LIST = STRATA_FIELD_LIST,
    INTERNAL = STRATA_FIELD_INTERNAL,
    IN_VIEWS = STRATA_FIELD_IN_VIEWS,
    ESSENTIAL = STRATA_FIELD_ESSENTIAL,
    IN_SUMMARY = ST_TASK_FIELD_IN_SUMMARY,
    OF_TWINS = ST_TASK_FIELD_OF_TWINS,
    OF_MESSAGE = STRATA_FIELD_OF_MESSAGE,
};

/* No agent works in less than a second, so a shorter time is a slip in the unit. */
#define RULE_MS_MIN 1000
/* The longest term that the ledger grants: 30 days. */
#define RULE_MS_MAX (30ull * 24 * 3600 * 1000)
/* More attempts or claims than this are no limit. */
#define RULE_COUNT_MAX 1000000

/* clang-format off */
const strata_task_field st_task_fields[] = {
    /* What a task is, and who may take it when. */
    [ST_TASK_FIELD_TITLE] = {.name = "title", .type = STRATA_FIELD_TEXT,
        .flags = WRITABLE | IN_VIEWS | IN_SUMMARY,
        .help = "what is to be done",
        .phrase = "title: ", .phrase_removed = "without a title"},
    [ST_TASK_FIELD_DATA] = {.name = "data", .type = STRATA_FIELD_TEXT,
        .flags = WRITABLE | LARGE,
        .help = "what else its worker has to know",
        .phrase = "data: ", .phrase_removed = "without data"},
    [ST_TASK_FIELD_KEY] = {.name = "key", .type = STRATA_FIELD_NAME,
        .flags = ON_ADD | IN_SUMMARY,
        .help = "your own name for the task; a second add with this key gives the first task",
        .phrase = "key ", .phrase_removed = "without a key"},
    [ST_TASK_FIELD_CHANNEL] = {.name = "channel", .type = STRATA_FIELD_NAME,
        .flags = WRITABLE | IN_VIEWS | ESSENTIAL | IN_SUMMARY,
        .help = "the queue of the task",
        .phrase = "in channel ", .phrase_removed = "in the default channel"},
    [ST_TASK_FIELD_AGENT] = {.name = "agent", .type = STRATA_FIELD_AGENT,
        .flags = WRITABLE | IN_VIEWS | ESSENTIAL | IN_SUMMARY,
        .help = "for this agent, or for AGENT@REPLICA on one replica",
        .phrase = "for ", .phrase_removed = "for any agent"},
    [ST_TASK_FIELD_PRIORITY] = {.name = "priority", .type = STRATA_FIELD_NUMBER,
        .flags = WRITABLE | IN_VIEWS | IN_SUMMARY,
        .max = ST_PRIORITY_MAX,
        .help = "0 is the most urgent; default: 2",
        .phrase = "priority ", .phrase_removed = "usual priority"},
    [ST_TASK_FIELD_NOT_BEFORE] = {.name = "not_before", .type = STRATA_FIELD_TIME,
        .flags = WRITABLE | IN_VIEWS | ESSENTIAL | IN_SUMMARY,
        .help = "the task is not ready before this time",
        .phrase = "not before ", .phrase_removed = "at any time"},
    [ST_TASK_FIELD_DEPENDS] = {.name = "depends", .type = STRATA_FIELD_TASK,
        .flags = LIST | IN_VIEWS | IN_SUMMARY,
        .phrase = "waits for ", .phrase_removed = "no longer waits for "},
    [ST_TASK_FIELD_PARENT] = {.name = "parent", .type = STRATA_FIELD_TASK,
        .flags = WRITABLE | IN_VIEWS | ESSENTIAL | IN_SUMMARY,
        .help = "the task or group that it is a subtask of",
        .phrase = "subtask of ", .phrase_removed = "no longer a subtask"},
    [ST_TASK_FIELD_GROUP] = {.name = "group", .type = STRATA_FIELD_FLAG,
        .flags = WRITABLE | IN_SUMMARY,
        .help = "a group: no agent gets it, and it is done when its subtasks are done",
        .phrase = "a group", .phrase_removed = "not a group"},

    /* Its rules. */
    [ST_TASK_FIELD_REVIEW] = {.name = "review", .type = STRATA_FIELD_YES_NO,
        .flags = WRITABLE | RULE,
        .help = "finished work waits until another agent or an operator accepts it",
        .phrase = "review: ", .phrase_removed = "without a review rule"},
    [ST_TASK_FIELD_TERM_MS] = {.name = "term_ms", .type = STRATA_FIELD_DURATION,
        .flags = WRITABLE | RULE | ESSENTIAL,
        .min = RULE_MS_MIN, .max = RULE_MS_MAX,
        .help = "the lease duration: how long a claim lasts without a heartbeat; default: 10m",
        .phrase = "lease: ", .phrase_removed = "with the default lease duration"},
    [ST_TASK_FIELD_TIMEOUT_MS] = {.name = "timeout_ms", .type = STRATA_FIELD_DURATION,
        .flags = WRITABLE | RULE | ESSENTIAL,
        .min = RULE_MS_MIN, .max = RULE_MS_MAX,
        .help = "an attempt fails after this time",
        .phrase = "timeout: ", .phrase_removed = "without a timeout"},
    [ST_TASK_FIELD_ATTEMPTS] = {.name = "attempts", .type = STRATA_FIELD_NUMBER,
        .flags = WRITABLE | RULE,
        .min = 1, .max = RULE_COUNT_MAX,
        .help = "try a task N times; timeouts, lost claims, rejections and releases without a new "
                "checkpoint count",
        .phrase = "attempts: ", .phrase_removed = "with the default number of attempts"},
    [ST_TASK_FIELD_AT_ONCE] = {.name = "at_once", .type = STRATA_FIELD_NUMBER,
        .flags = WRITABLE | RULE | IN_SUMMARY,
        .min = 1, .max = RULE_COUNT_MAX,
        .help = "at most N tasks of the group, channel or workspace run in parallel",
        .phrase = "at once: ", .phrase_removed = "without a limit"},

    /* How the work went. */
    [ST_TASK_FIELD_STATE] = {.name = "state", .type = STRATA_FIELD_NAME,
        .flags = ON_UPDATE | IN_VIEWS | ESSENTIAL | IN_SUMMARY,
        .help = "open, done, failed or cancelled; any other word puts the task on hold"},
    [ST_TASK_FIELD_CHECKPOINT] = {.name = "checkpoint", .type = STRATA_FIELD_TEXT,
        .flags = LARGE | OF_TWINS,
        .phrase = "checkpoint: ", .phrase_removed = "without a checkpoint"},
    [ST_TASK_FIELD_RESULT] = {.name = "result", .type = STRATA_FIELD_TEXT,
        .flags = LARGE},
    [ST_TASK_FIELD_REASON] = {.name = "reason", .type = STRATA_FIELD_TEXT,
        .flags = LARGE},
    [ST_TASK_FIELD_RETRIES] = {.name = "retries", .type = STRATA_FIELD_NUMBER,
        .max = ST_NUMBER_MAX,
        .phrase = "retries: ", .phrase_removed = "not tried yet"},
    [ST_TASK_FIELD_REPORTED] = {.name = "reported", .type = STRATA_FIELD_TEXT,
        .flags = IN_SUMMARY,
        .phrase = "reported, not accepted yet: ", .phrase_removed = "its report was processed"},
    [ST_TASK_FIELD_BEADS] = {.name = "beads", .type = STRATA_FIELD_TEXT,
        .flags = LARGE,
        .phrase = "with other fields of its tracker", .phrase_removed = "without the fields of its tracker"},

    /* Notes that Strata keeps for itself. */
    [ST_TASK_FIELD_COMPLETE] = {.name = "complete", .type = STRATA_FIELD_FLAG,
        .flags = INTERNAL | IN_SUMMARY},
    [ST_TASK_FIELD_ATTEMPT] = {.name = "attempt", .type = STRATA_FIELD_TEXT,
        .flags = INTERNAL | IN_SUMMARY},
    [ST_TASK_FIELD_SUBMITTED] = {.name = "submitted", .type = STRATA_FIELD_NAME,
        .flags = INTERNAL | IN_SUMMARY},
    [ST_TASK_FIELD_PLACE] = {.name = "place", .type = STRATA_FIELD_NUMBER,
        .flags = INTERNAL | ESSENTIAL | IN_SUMMARY,
        .min = 1, .max = ST_NUMBER_MAX},

    /* Messages. */
    [ST_TASK_FIELD_MESSAGE] = {.name = "message", .type = STRATA_FIELD_TEXT,
        .flags = OF_MESSAGE | IN_SUMMARY,
        .phrase = "message: ", .phrase_removed = "no message"},
    [ST_TASK_FIELD_TO] = {.name = "to", .type = STRATA_FIELD_AGENT,
        .flags = OF_MESSAGE | ESSENTIAL | IN_SUMMARY,
        .phrase = "to ", .phrase_removed = "without a recipient"},
    [ST_TASK_FIELD_ACKNOWLEDGED] = {.name = "acknowledged", .type = STRATA_FIELD_FLAG,
        .flags = OF_MESSAGE | IN_SUMMARY,
        .phrase = "read", .phrase_removed = "not read"},

    /* A recurring task, and the link from each occurrence to it. */
    [ST_TASK_FIELD_EVERY] = {.name = "every", .type = STRATA_FIELD_NAME,
        .flags = WRITABLE | PLAIN,
        .help = "repeat it at these times: a cron expression or a duration",
        .phrase = "every ", .phrase_removed = "without a schedule"},
    [ST_TASK_FIELD_TZ] = {.name = "tz", .type = STRATA_FIELD_NAME,
        .flags = WRITABLE | PLAIN,
        .help = "the time zone of a cron expression; default: this machine's",
        .phrase = "time zone ", .phrase_removed = "without a time zone"},
    [ST_TASK_FIELD_LATE_MS] = {.name = "late_ms", .type = STRATA_FIELD_DURATION,
        .flags = WRITABLE | PLAIN,
        .min = RULE_MS_MIN, .max = RULE_MS_MAX,
        .help = "an occurrence expires if no agent starts it within this time",
        .phrase = "expires after: ", .phrase_removed = "never expires"},
    [ST_TASK_FIELD_RULE] = {.name = "rule", .type = STRATA_FIELD_TASK,
        .phrase = "an occurrence of ", .phrase_removed = "no occurrence"},

    /* The rows without a constant. They need not be in any order. */
    {.name = "skipped_at", .type = STRATA_FIELD_TEXT,
        .phrase = "skipped ", .phrase_removed = "without skips"},
    {.name = "archived", .type = STRATA_FIELD_FLAG,
        .phrase = "archived", .phrase_removed = "not archived"},
    {.name = "comment", .type = STRATA_FIELD_TEXT, .flags = LIST,
        .phrase = "comment: ", .phrase_removed = "without the comment "},
    {.name = "commit", .type = STRATA_FIELD_TEXT},
    {.name = "accepted", .type = STRATA_FIELD_NAME},
    {.name = "rejected", .type = STRATA_FIELD_NAME},
    {.name = "refused", .type = STRATA_FIELD_TEXT,
        .phrase = "report not accepted: ", .phrase_removed = "no report refused"},
    {.name = "unlisted", .type = STRATA_FIELD_FLAG,
        .phrase = "taken off the list", .phrase_removed = "on the list again"},
    {.name = "question", .type = STRATA_FIELD_FLAG, .flags = OF_MESSAGE,
        .phrase = "a question", .phrase_removed = "not a question"},
    {.name = "answers", .type = STRATA_FIELD_TASK, .flags = OF_MESSAGE},
    {.name = "added_as", .type = STRATA_FIELD_TEXT, .flags = INTERNAL | OF_TWINS},
    {.name = "started", .type = STRATA_FIELD_FLAG, .flags = INTERNAL | OF_TWINS},
    {.name = "lead_at", .type = STRATA_FIELD_TIME, .flags = INTERNAL | OF_TWINS},
    {.name = "aside", .type = STRATA_FIELD_FLAG, .flags = OF_TWINS,
        .phrase = "another task of its key is kept", .phrase_removed = "kept for its key"},
    {.name = "same_as", .type = STRATA_FIELD_TASK}, /* never stored: the lead of a folded task */
    {.name = "landing", .type = STRATA_FIELD_NAME, .flags = INTERNAL},
    {.name = "landed", .type = STRATA_FIELD_TEXT,
        .phrase = "landed: ", .phrase_removed = "not landed"},
    {.name = "sent_back", .type = STRATA_FIELD_FLAG,
        .phrase = "not merged", .phrase_removed = "submitted again"},
    {.name = "fresh", .type = STRATA_FIELD_FLAG,
        .phrase = "starts afresh", .phrase_removed = "keeps its work"},
    {.name = "land_step", .type = STRATA_FIELD_TEXT, .flags = INTERNAL},
    {.name = "restrained", .type = STRATA_FIELD_TEXT, .flags = INTERNAL},
    {.name = "change", .type = STRATA_FIELD_TEXT, .flags = INTERNAL},
    {.name = "undone", .type = STRATA_FIELD_TASK,
        .phrase = "undone by ", .phrase_removed = "not undone"},
    {.name = "undoes", .type = STRATA_FIELD_TEXT,
        .phrase = "undoes ", .phrase_removed = "undoes nothing"},
    {.name = "done_before_undo", .type = STRATA_FIELD_TEXT, .flags = INTERNAL},
    {.name = "undone_moves", .type = STRATA_FIELD_TEXT, .flags = INTERNAL},
    {.name = "planned", .type = STRATA_FIELD_TEXT, .flags = INTERNAL},
    {.name = "work_bases", .type = STRATA_FIELD_TEXT, .flags = INTERNAL},
    {.name = "as_one", .type = STRATA_FIELD_TEXT, .flags = INTERNAL},
    {.name = "checked", .type = STRATA_FIELD_TEXT, .flags = INTERNAL},
    {.name = "no_code", .type = STRATA_FIELD_FLAG, .flags = INTERNAL},
    {.name = "work_tree", .type = STRATA_FIELD_TEXT, .flags = INTERNAL},
    {.name = "left", .type = STRATA_FIELD_TEXT, .flags = INTERNAL},
    {.name = "ahead", .type = STRATA_FIELD_FLAG, .flags = INTERNAL},
    {.name = "copied", .type = STRATA_FIELD_NUMBER, .flags = INTERNAL,
        .max = ST_NUMBER_MAX},
    {.name = "imported", .type = STRATA_FIELD_TEXT, .flags = INTERNAL},
    {.name = "imported_at", .type = STRATA_FIELD_TEXT, .flags = INTERNAL}, /* see engine/merge/task_merge.h */
    {.name = "in_plan", .type = STRATA_FIELD_TEXT, /* see engine/markdown/plan_text.h */
        .phrase = "in a plan", .phrase_removed = "in no plan"},
};
/* clang-format on */

#define FIELD_COUNT (sizeof st_task_fields / sizeof *st_task_fields)
_Static_assert(FIELD_COUNT <= ST_TASK_FIELDS_MAX, "raise ST_TASK_FIELDS_MAX");

const size_t st_task_field_count = FIELD_COUNT;

enum st_field_id st_task_field_of(struct st_str attribute)
{
    if (attribute.n == 0)
        return ST_TASK_FIELDS_MAX;

    /* This runs for each attribute that is read or applied. The first letter rules out most rows. */
    for (size_t i = 0; i < FIELD_COUNT; i++) {
        const char *name = st_task_fields[i].name;
        if (name[0] == attribute.p[0] && st_str_equal(attribute, st_str_of(name)))
            return (enum st_field_id)i;
    }
    return ST_TASK_FIELDS_MAX;
}

bool st_task_field_has(struct st_str attribute, unsigned flag)
{
    enum st_field_id field = st_task_field_of(attribute);
    return field != ST_TASK_FIELDS_MAX && (st_task_fields[field].flags & flag) != 0;
}
