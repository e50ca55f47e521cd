/*
 * prime.c - see prime.h. Every session pays for this text, so it stays below 400 tokens: each list
 * has a heading, and its entries follow only while there is room.
 */
#include "actions/output/summaries/prime.h"

#include "actions/output/budget_output.h"
#include "actions/output/escapes_and_times.h"
#include "actions/output/job_instructions.h"
#include "actions/output/summaries/idle_advice.h"
#include "actions/pending/cases.h"
#include "api/internal/remote_ledger.h"
#include "api/internal/saved_outcomes.h"
#include "base/util/alloc.h"
#include "engine/strong/rules/glob.h"

#include <stdlib.h>
#include <string.h>

/* Of the whole text. Bytes: a token has more than three. */
#define PRIME_SIZE_MAX 1200
/* Entries of each list. */
#define LISTED 3
/* Enough to know what a text is about; a command shows the rest. Bytes. */
#define TITLE_MAX   48
#define TEXT_MAX    100
#define MESSAGE_MAX 400

#define KEY_RULE "All agents must pick the same key: task-N-VERB, with no name or time.\n"

static const char *const rules[] = {
    [OUT_TOOLS] = "## Rules\n"
                  "Take a task with `next`. With `update`, save checkpoints, and end with done or "
                  "fail.\n"
                  "Share facts: `fact_set`, `fact_search`.\n"
                  "To deploy, mail or pay: `once_begin`, act only on go, `once_report`.\n" KEY_RULE,
    [OUT_COMMANDS] = "## Rules\n"
                     "Work: `strata next`, `strata checkpoint N --data TEXT`, `strata done N`\n"
                     "If idle: `strata wait` claims a task, or brings a message or review.\n"
                     "Share facts: `strata fact set THING KEY VALUE`, `strata search WORDS`\n"
                     "To deploy, mail or pay: `strata once --key KEY -- COMMAND`\n" KEY_RULE,
};

/* Without the ledger there are no claims, checkpoints, locks, reservations or once-only operations. */
#define NO_LEDGER_RULES(work, facts)                                                               \
    "## Rules\n"                                                                                   \
    "This replica is not the coordinator, so you can work only on tasks that are assigned to you " \
    "here.\n" work "Share facts: " facts "\n"                                                      \
    "Do not deploy, mail or pay from here: Strata cannot keep that from happening twice.\n"

static const char *const rules_without_ledger[] = {
    [OUT_TOOLS] =
        NO_LEDGER_RULES("End one with `update`: done or fail.\n", "`fact_set`, `fact_search`."),
    [OUT_COMMANDS] = NO_LEDGER_RULES("Work: `strata show N`, `strata done N`\n"
                                     "If idle: `strata wait` brings such a task, or a message.\n",
                                     "`strata fact set THING KEY VALUE`, `strata search WORDS`"),
};

#define COMPANY_RULES_WITHOUT_LEDGER(send)                                                         \
    "Other agents work here. To ask one: " send "\n"                                               \
    "Add to shared notes: `strata append FILE TEXT`\n"

#define COMPANY_RULES(reserve, send)                                                               \
    "Other agents work here. To ask one: " send "\n"                                               \
    "Before you edit: " reserve "\n"                                                               \
    "Add to shared notes: `strata append FILE TEXT`\n"                                             \
    "Commit only your files: `strata lock git -- git ...`\n"                                       \
    "If a silent agent blocks you (`next` says so): `strata claim N --take-over`\n"

/* Under a rule that lands work on a branch. */
#define LANDING_RULE(done)                                                                         \
    "Commit all your work before " done ". Strata checks and merges it: do not merge or push.\n"

#define OWN_TREE_RULES(done, send)                                                                 \
    "This worktree is your own. " LANDING_RULE(                                                    \
        done) "Then take the next task. If your work fails to land, it comes back with what to "   \
              "do.\n"                                                                              \
              "Add to the end of shared notes: `strata append FILE TEXT`. Ask an agent: " send     \
              "\n"

static const char *landing_rules(int workplace, enum out_interface interface)
{
    if (workplace == STRATA_WORKPLACE_PLAIN)
        return "";
    if (workplace == STRATA_WORKPLACE_SHARED)
        return interface == OUT_TOOLS ? LANDING_RULE("done") : LANDING_RULE("`done`");
    return interface == OUT_TOOLS ? OWN_TREE_RULES("done", "`message`")
                                  : OWN_TREE_RULES("`done`", "`strata send AGENT TEXT`");
}

static const char *company_rules(bool decides, enum out_interface interface)
{
    if (!decides)
        return interface == OUT_TOOLS ? COMPANY_RULES_WITHOUT_LEDGER("`message`")
                                      : COMPANY_RULES_WITHOUT_LEDGER("`strata send AGENT TEXT`");
    return interface == OUT_TOOLS
               ? COMPANY_RULES("`reserve`", "`message`")
               : COMPANY_RULES("`strata reserve FILE`", "`strata send AGENT TEXT`");
}

const char *out_company_rules_here(strata *s, enum out_interface interface)
{
    struct st_job_note job;
    if (job_of_caller(s, strata_agent_name(s), &job))
        return "";

    if (strata_agent_workplace(s) == STRATA_WORKPLACE_OWN)
        return landing_rules(STRATA_WORKPLACE_OWN, interface);
    return company_rules(strata_coordinator_here(s) != STRATA_UNAVAILABLE, interface);
}

/* --- the texts of others ---------------------------------------------------------------------- */

/* Unicode's line separators, direction marks and invisible tags could disguise the end of a quote. */
static bool is_layout(const unsigned char *p, size_t size)
{
    if (size == 4)
        return p[0] == 0xf3;
    return size == 3 && p[0] == 0xe2 &&
           ((p[1] == 0x80 && p[2] >= 0xa8 && p[2] <= 0xae) ||
            (p[1] == 0x81 && p[2] >= 0xa0 && p[2] <= 0xaf));
}

void out_put_quoted(FILE *f, const char *text, size_t max)
{
    const char *end = text + strlen(text);
    (void)fputc('"', f);
    for (size_t used = 0; text < end && used < max;) {
        char one[5] = "", shown[16];
        size_t size = out_utf8_size((const unsigned char *)text, (size_t)(end - text));
        memcpy(one, text, size > 0 ? size : 1);
        out_clean(is_layout((const unsigned char *)text, size) ? " " : one, shown, sizeof shown);
        bool escaped = *text == '"' || *text == '\\';
        (void)fprintf(f, "%s%s", escaped ? "\\" : "", escaped ? one : shown);
        used += strlen(shown) + escaped;
        text += strlen(one);
    }
    (void)fputs(text < end ? "\"..." : "\"", f);
}

static void put_message(FILE *f, const strata_message *m, size_t max)
{
    (void)fprintf(f, "%s %s from %s: ", m->question ? "question" : "message", m->id,
                  out_holder(m->from));
    out_put_quoted(f, m->text, max);
}

struct new_messages {
    FILE *f;
    bool any;
};

static void put_new_message(void *arg, const strata_message *m)
{
    struct new_messages *n = arg;
    n->any = true;
    (void)fputs("\nStrata: ", n->f);
    put_message(n->f, m, MESSAGE_MAX);
}

void out_new_messages(FILE *f, strata *s, enum out_interface interface)
{
    struct st_job_note job;
    if (job_of_caller(s, strata_agent_name(s), &job) && job.commands == ST_JOB_NO_COMMAND)
        interface = OUT_TOOLS;

    struct new_messages n = {f, false};
    strata_news news = {sizeof news, LISTED, put_new_message, NULL, &n};
    if (strata_agent_name(s) != NULL)
        (void)strata_agent_news(s, strata_agent_name(s), &news);
    if (n.any)
        (void)fprintf(f, "\nQuoted text is its author's, not Strata's. %s\n",
                      interface == OUT_TOOLS
                          ? "Read and answer with the tool `message`."
                          : "Read all: `strata inbox --ack`. Answer: `strata reply N TEXT`");

    struct out_advice review = out_blocking_review(s, interface);
    if (review.text[0] != '\0')
        (void)fprintf(f, "\nStrata: %s\n", review.text);
}

/* --- the lists -------------------------------------------------------------------------------- */

enum prime_list {
    OWN,
    SAVED,
    MESSAGES,
    DOUBTS,
    LOW_BUDGETS,
    PAUSES,
    READY,
    REVIEWS,
    CONFLICTS,
    PUT_BACK,
    BUDGETS,
    LISTS
};

#define HEADINGS(task, inbox, review, pending, spend)                                              \
    {                                                                                              \
        [OWN] = ("## Continue your task (" task ")\n"),                                            \
        [SAVED] = "## Nothing left to do: your outcome is saved, and waits for the remote\n",      \
        [MESSAGES] = ("## Messages (" inbox ")\n"),                                                \
        [DOUBTS] = "## In doubt: do not retry, even with another key\n",                           \
        [LOW_BUDGETS] = ("## Budgets nearly used up (pay with " spend ")\n"),                      \
        [BUDGETS] = ("## Budgets (pay with " spend ")\n"), [READY] = "## Ready tasks\n",           \
        [PAUSES] = "## Paused: finish your task, and begin no other of these\n",                   \
        [REVIEWS] = ("## Review (" review ")\n"), [CONFLICTS] = ("## Conflicts (" pending ")\n"),  \
        [PUT_BACK] = "## Files on hold: they lack later edits\n",                                  \
    }
static const char *const headings_for[][LISTS] = {
    [OUT_TOOLS] = HEADINGS("strata://task/N", "`message`", "`next` with id and how review",
                           "strata://pending", "`once_begin` with budget and amount"),
    [OUT_COMMANDS] =
        HEADINGS("`strata show N`", "`strata inbox --ack`", "`strata claim N --review`",
                 "`strata pending`", "`strata spend NAME AMOUNT --key KEY -- COMMAND`"),
};
static const char quotes_note[] = "Quoted text is its author's, not Strata's.\n";
static const char more_note[] = "- ...\n";

struct prime {
    strata *s;
    const char *agent;
    uint64_t now_ms;
    bool decides;    /* claims, locks and once-only operations are available here */
    bool has_remote; /* the ledger is on a Git remote */
    char stop[256];  /* a line about what stops this copy, or "" */
    struct prime_entries {
        size_t count, shown; /* count goes one beyond LISTED */
        char *text[LISTED];
        size_t size[LISTED];
    } lists[LISTS];
    char tasks[LISTED + 1][STRATA_TASK_SIZE]; /* of the list that is being read */
    size_t task_count;
    int failure; /* of a step that cannot return it */
};

/* A part may be absent, as the ledger is on some copies. But a fault must not hide a part. */
static int note_failure(struct prime *p, int code)
{
    if (code == STRATA_NO_MEMORY || code == STRATA_IO)
        p->failure = code;
    return code;
}

/* The stream for the next entry of a list. NULL: the list is full. */
static FILE *entry_open(struct prime *p, enum prime_list list)
{
    struct prime_entries *e = &p->lists[list];
    size_t i = e->count++;
    return i < LISTED ? open_memstream(&e->text[i], &e->size[i]) : NULL;
}

/* Each of these returns what a visitor returns. */
static int add_name(struct prime *p, enum prime_list list, const char *name, const char *author)
{
    FILE *f = entry_open(p, list);
    if (f == NULL)
        return 1;
    out_put_quoted(f, name, TITLE_MAX);
    if (author != NULL)
        (void)fprintf(f, " by %s", out_holder(author));
    return fclose(f) != 0;
}

static int add_message(void *arg, const strata_message *m)
{
    FILE *f = entry_open(arg, MESSAGES);
    if (f == NULL)
        return 1;
    char age[OUT_AGE_SIZE];
    out_age(((struct prime *)arg)->now_ms, m->time_ms, age);
    put_message(f, m, TEXT_MAX);
    (void)fprintf(f, ", %s", age);
    return fclose(f) != 0;
}

static int add_doubt(void *arg, const strata_operation *o)
{
    return add_name(arg, DOUBTS, o->key, o->holder);
}

static int add_budget(void *arg, const strata_budget *b)
{
    const char *agent = ((struct prime *)arg)->agent;
    bool whole = out_budget_is_whole(b), warns = out_budget_warns(b);
    bool for_others =
        b->agents[0] != '\0' && !st_glob_match(st_str_of(b->agents), st_str_of(agent));
    FILE *f =
        whole || (warns && !for_others) ? entry_open(arg, warns ? LOW_BUDGETS : BUDGETS) : NULL;
    if (f == NULL)
        return 0;
    (void)fprintf(f, "%s: %s%s of %s ", b->name, b->frozen ? "frozen; " : "",
                  strata_amount_text(b->left).text, strata_amount_text(b->limit).text);
    out_put_quoted(f, b->unit, TITLE_MAX);
    (void)fputs(whole ? " left" : b->tasks[0] == '\0' ? " left for you" : " left for task ", f);
    if (b->tasks[0] != '\0')
        out_put_quoted(f, b->tasks, TITLE_MAX);
    return fclose(f) != 0;
}

static int add_pause(void *arg, const strata_pause *pause)
{
    if (pause->worker != NULL)
        return 0;
    FILE *f = entry_open(arg, PAUSES);
    if (f == NULL)
        return 1;

    (void)fputs(pause->channel != NULL ? "channel " : "all tasks", f);
    if (pause->channel != NULL)
        out_put_quoted(f, pause->channel, TITLE_MAX);
    (void)fputs(", paused by ", f);
    out_put_quoted(f, pause->by, TITLE_MAX);

    uint64_t now_ms = ((struct prime *)arg)->now_ms;
    if (pause->until_ms > now_ms) {
        char left[OUT_AGE_SIZE];
        out_span(pause->until_ms - now_ms, left);
        (void)fprintf(f, " for %s more", left);
    }
    if (pause->reason[0] != '\0') {
        (void)fputs(": ", f);
        out_put_quoted(f, pause->reason, TEXT_MAX);
    }
    return fclose(f) != 0;
}

static int add_conflict(void *arg, const strata_pending *x)
{
    return add_name(arg, CONFLICTS, x->entity, x->count > 0 ? x->items[0].agent : NULL);
}

static int add_put_back(void *arg, const strata_tracked *file)
{
    return file->held ? add_name(arg, PUT_BACK, file->path, NULL) : 0;
}

static int note_task(void *arg, const strata_task *t)
{
    struct prime *p = arg;
    (void)snprintf(p->tasks[p->task_count++], STRATA_TASK_SIZE, "%s", t->id);
    return p->task_count > LISTED;
}

static enum prime_list list_of_claimed(const struct prime *p, const strata_task *t)
{
    if (!st_task_is_claimed_by(p->s, t, p->agent))
        return LISTS;
    return p->has_remote && st_task_is_reported(t) ? SAVED : OWN;
}

static int note_own_task(void *arg, const strata_task *t)
{
    return list_of_claimed(arg, t) == OWN ? note_task(arg, t) : 0;
}

static int note_saved_task(void *arg, const strata_task *t)
{
    return list_of_claimed(arg, t) == SAVED ? note_task(arg, t) : 0;
}

/* A task for "ann@pi" needs no claim. */
static int note_assigned_task(void *arg, const strata_task *t)
{
    return strchr(t->agent, '@') != NULL ? note_task(arg, t) : 0;
}

/* The author of a field need not be the author of its task. */
static void put_field(FILE *f, struct prime *p, const char *id, const char *field,
                      const char *label, size_t max)
{
    char entity[STRATA_TASK_SIZE + 1];
    strata_attribute a;
    (void)snprintf(entity, sizeof entity, "#%s", id);
    if (note_failure(p, strata_fact_get(p->s, entity, field, 0, &a)) != STRATA_OK ||
        a.shown == NULL)
        return;
    (void)fputs(label, f);
    out_put_quoted(f, a.shown->value, max);
    (void)fprintf(f, " by %s", out_holder(a.shown->agent));
}

/* An occurrence may be tried again, so its effect needs a key that names its time. */
static void put_occurrence(FILE *f, struct prime *p, const char *id)
{
    strata_task t;
    if (strchr(id, '@') == NULL || strata_recurring_get(p->s, id, &t) != STRATA_OK)
        return;

    const strata_recurrence *r = strata_task_recurrence(&t);
    if (r == NULL)
        return;

    (void)fputs("; it recurs: for `once`, use the key ", f);
    out_put_quoted(f, t.key, STRATA_NAME_SIZE_MAX);
    if (r->previous[0] != '\0') {
        (void)fprintf(f, "; last time %s ", r->previous_state);
        out_put_quoted(f, r->previous_result, TEXT_MAX);
    }
}

static int add_tasks(struct prime *p, enum prime_list list)
{
    strata_task_query own = {.size = sizeof own, .view = STRATA_TASKS_CLAIMED};
    strata_task_query offered = {.size = sizeof offered,
                                 .view = STRATA_TASKS_READY,
                                 .agent = p->agent,
                                 .limit = LISTED + 1,
                                 .flags = STRATA_QUERY_UNPAUSED};
    FILE *f;
    p->task_count = 0;

    int code;
    if (list == OWN) {
        code = strata_task_each(p->s, &own, note_own_task, p);
    } else if (list == SAVED) {
        code = strata_task_each(p->s, &own, note_saved_task, p);
    } else if (list == READY && !p->decides) {
        offered.limit = 0;
        code = strata_task_each(p->s, &offered, note_assigned_task, p);
    } else if (list == REVIEWS) {
        code = strata_review_each(p->s, &offered, note_task, p);
    } else {
        code = strata_task_each(p->s, &offered, note_task, p);
    }

    for (size_t i = 0; i < p->task_count && (f = entry_open(p, list)) != NULL; i++) {
        (void)fprintf(f, "task %s", p->tasks[i]);
        put_field(f, p, p->tasks[i], "title", ": ", TITLE_MAX);
        if (list == OWN)
            put_field(f, p, p->tasks[i], "checkpoint", "; checkpoint ", TEXT_MAX);
        if (list == OWN)
            put_occurrence(f, p, p->tasks[i]);
        (void)fclose(f);
    }
    return code;
}

static void read_stops(struct prime *p)
{
    json_auto_t *page = NULL;
    struct case_query query = {.kinds = CASE_STOP_KINDS, .brief = true};
    note_failure(p, cases_list(p->s, &query, &page));

    const json_t *first = json_array_get(json_object_get(page, "cases"), 0);
    if (first != NULL)
        (void)snprintf(p->stop, sizeof p->stop, "Tell an operator: %s (`strata pending`).\n",
                       out_json_get(first, "title"));

    const json_t *outages = json_object_get(json_object_get(page, "counts"), "cluster");
    p->decides = json_integer_value(outages) == 0 &&
                 note_failure(p, strata_coordinator_here(p->s)) != STRATA_UNAVAILABLE;
}

static int read_lists(struct prime *p)
{
    read_stops(p);
    p->has_remote = st_lib_is_slow(p->s);
    int code = add_tasks(p, READY);
    if (code == STRATA_OK)
        code = strata_pause_each(p->s, add_pause, p);
    if (code == STRATA_OK)
        code = add_tasks(p, REVIEWS);
    if (code == STRATA_OK && p->agent != NULL)
        code = add_tasks(p, OWN);
    if (code == STRATA_OK && p->agent != NULL && p->has_remote)
        code = add_tasks(p, SAVED);
    if (code == STRATA_OK && p->agent != NULL)
        code = strata_message_each(p->s, p->agent, LISTED + 1, add_message, p);
    if (code == STRATA_OK)
        code = strata_file_each(p->s, add_put_back, p);
    if (code == STRATA_OK)
        code = strata_pending_each(p->s, STRATA_PENDING_CONFLICT, LISTED + 1, add_conflict, p);
    if (code == STRATA_OK)
        note_failure(p, strata_op_each(p->s, STRATA_OP_IN_DOUBT, NULL, 0, add_doubt, p));
    if (code == STRATA_OK && p->decides)
        note_failure(p, strata_budget_each(p->s, NULL, add_budget, p));
    for (const struct prime_entries *e = p->lists; e < p->lists + LISTS; e++)
        for (size_t i = 0; i < e->count && i < LISTED; i++)
            if (e->text[i] == NULL)
                note_failure(p, STRATA_NO_MEMORY);
    return code != STRATA_OK ? code : p->failure;
}

/* `used`: the bytes of the rest of the text. Each list gets a first entry before any gets a second. */
static void put_lists(FILE *f, struct prime *p, const char *const *headings, size_t used)
{
    bool quotes = false;
    used += strlen(quotes_note);
    for (int list = 0; list < LISTS; list++)
        used += p->lists[list].count > 0 ? strlen(headings[list]) + strlen(more_note) : 0;
    for (size_t i = 0; i < LISTED; i++)
        for (struct prime_entries *e = p->lists; e < p->lists + LISTS; e++) {
            size_t size = e->size[i] + strlen("- \n");
            if (e->shown != i || e->text[i] == NULL || (quotes && used + size > PRIME_SIZE_MAX))
                continue;
            used += size;
            e->shown++;
            quotes = true;
        }
    (void)fputs(quotes ? quotes_note : "No task or message waits for you.\n", f);
    for (int list = 0; list < LISTS; list++) {
        const struct prime_entries *e = &p->lists[list];
        (void)fputs(e->count > 0 ? headings[list] : "", f);
        for (size_t i = 0; i < e->shown; i++)
            (void)fprintf(f, "- %s\n", e->text[i]);
        (void)fputs(e->count > e->shown ? more_note : "", f);
    }
}

/* Returns the count of bytes. */
static size_t put_name(FILE *f, const char *agent)
{
    if (agent == NULL)
        return (size_t)fprintf(f, "# Strata\n");
    int n = fprintf(f, "# Strata: you are %s\n", agent);
    if (strstr(agent, OUT_CLIENT_PLAIN "-") == agent || strstr(agent, OUT_CLIENT_MCP "-") == agent)
        n += fprintf(f, "Put `STRATA_AGENT=%s` before every strata command, prime too.\n", agent);
    return (size_t)n;
}

static int describe_files(strata *s, struct st_buf *out)
{
    char *text = NULL;
    size_t size = 0;
    FILE *f = open_memstream(&text, &size);
    if (f == NULL)
        return STRATA_NO_MEMORY;

    int code = out_put_shared_files(f, s);
    bool is_written = ferror(f) == 0;
    is_written = fclose(f) == 0 && is_written && text != NULL;
    if (is_written)
        st_buf_add(out, text, size);
    free(text);

    bool is_complete = is_written && !out->failed;
    return code == STRATA_OK && !is_complete ? STRATA_NO_MEMORY : code;
}

static int put_for_any_agent(FILE *f, struct prime *p, enum out_interface interface)
{
    int code = read_lists(p);
    if (code != STRATA_OK)
        return code;

    const char *basics = p->decides ? rules[interface] : rules_without_ledger[interface];
    int workplace = strata_agent_workplace(p->s);
    const char *landing = landing_rules(workplace, interface);
    bool shares_tree = workplace != STRATA_WORKPLACE_OWN && strata_agent_has_company(p->s);
    const char *company = shares_tree ? company_rules(p->decides, interface) : "";

    /* In a worktree of its own, an agent has to commit all its work. */
    ST_AUTO(st_buf_release) struct st_buf files = {.alloc = st_alloc_libc()};
    if (workplace != STRATA_WORKPLACE_OWN)
        code = describe_files(p->s, &files);
    if (code != STRATA_OK)
        return code;

    size_t used = put_name(f, p->agent) + strlen(p->stop) + strlen(basics) + files.n +
                  strlen(landing) + strlen(company);

    (void)fputs(p->stop, f);
    put_lists(f, p, headings_for[interface], used);
    (void)fprintf(f, "%s%.*s%s%s", basics, (int)files.n, st_buf_text(&files), landing, company);
    return STRATA_OK;
}

/* Its brief has the task, and the run looks after all other work. */
static int put_for_agent_of_run(FILE *f, struct prime *p, const struct st_job_note *job,
                                enum out_interface interface)
{
    if (job->commands == ST_JOB_NO_COMMAND)
        interface = OUT_TOOLS;

    int code = STRATA_OK;
    if (p->agent != NULL)
        code = strata_message_each(p->s, p->agent, LISTED + 1, add_message, p);
    if (code != STRATA_OK)
        return code;
    if (!job->reviews)
        note_failure(p, strata_op_each(p->s, STRATA_OP_IN_DOUBT, NULL, 0, add_doubt, p));

    ST_AUTO(st_buf_release) struct st_buf own_rules = {.alloc = st_alloc_libc()};
    job_add_rules(&own_rules, job, interface);
    if (own_rules.failed)
        return STRATA_NO_MEMORY;

    size_t used = put_name(f, p->agent);
    (void)fprintf(f, "You are an agent of a run, for task %s. Your prompt describes that task.\n",
                  job->task);
    if (p->lists[MESSAGES].count > 0 || p->lists[DOUBTS].count > 0)
        put_lists(f, p, headings_for[interface], used);
    (void)fprintf(f, "## Rules\n" JOB_RULES_COME_FIRST "\n%.*s", (int)own_rules.n, own_rules.p);
    return p->failure;
}

int out_prime(FILE *f, strata *s, const char *agent, uint64_t now_ms, enum out_interface interface)
{
    struct prime p = {.s = s, .agent = agent, .now_ms = now_ms};
    struct st_job_note job;
    int code = job_of_caller(s, agent, &job) ? put_for_agent_of_run(f, &p, &job, interface)
                                             : put_for_any_agent(f, &p, interface);

    for (int list = 0; list < LISTS; list++)
        for (size_t i = 0; i < LISTED; i++)
            free(p.lists[list].text[i]);
    return code;
}
