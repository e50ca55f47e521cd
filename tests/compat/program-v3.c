/*
 * program-v3.c - uses what version 0.3.0 adds to strata.h. check-api.sh runs it in an empty Git work tree.
 * It never changes: a change that breaks it breaks the programs of users.
 */
#undef NDEBUG
#include <assert.h>
#include <strata.h>
#include <string.h>
#include <unistd.h>

#define OK(call)   assert((call) == STRATA_OK)
#define SAME(a, b) assert(strcmp(a, b) == 0)

/* A limit may grow. A value, and the size of a struct without `size` that callers allocate, may not. */
static_assert(STRATA_OP_COMMAND_SIZE_MAX >= 16384 && STRATA_OUTPUT_SIZE_MAX >= 65536, "texts");
static_assert(STRATA_OUTPUTS_MAX >= 1000 && STRATA_DETAILS_LISTED_MAX >= 100, "lists");
static_assert(STRATA_YES == 1 && STRATA_NO == 2 && STRATA_RULE_REMOVE == UINT64_MAX, "rules");
static_assert(STRATA_PRESENCE_UNKNOWN == 0 && STRATA_PRESENCE_ACTIVE == 1 &&
                  STRATA_PRESENCE_WAITING == 2 && STRATA_PRESENCE_SILENT == 3 &&
                  STRATA_PRESENCE_ENDED == 4,
              "presence");
static_assert(STRATA_TASKS_FAILED == 6 && STRATA_TASKS_IN_REVIEW == 7 &&
                  STRATA_TASKS_CLAIMED == 8 && STRATA_TASKS_TO_REVIEW == 9,
              "views");
static_assert(STRATA_QUERY_ONE == 1 && STRATA_QUERY_REVIEWS == 2 && STRATA_QUERY_EXTENDED == 4,
              "queries");
static_assert(STRATA_DETAILS_CODE == 1 && STRATA_DETAILS_EFFECTS == 2, "details");
static_assert(STRATA_CLAIM_TAKE_OVER == 1 && STRATA_CLAIM_AHEAD == 2, "claims");
static_assert(STRATA_NEWS_MESSAGE == 0 && STRATA_NEWS_HAND_IN == 1 && STRATA_NEWS_TASK == 2 &&
                  STRATA_NEWS_REVIEW == 3,
              "news");
static_assert(STRATA_OUTPUT_OPERATION == 0 && STRATA_OUTPUT_TASK == 1, "outputs");
static_assert(STRATA_HOLDS_PATHS == 1 && STRATA_HOLDS_LOCKS == 2, "holdings");
static_assert(STRATA_COLUMN_WAITING == 0 && STRATA_COLUMN_READY == 1 &&
                  STRATA_COLUMN_CLAIMED == 2 && STRATA_COLUMN_STOPPED == 3 &&
                  STRATA_COLUMN_CLOSED == 4 && STRATA_COLUMNS == 5,
              "columns");
static_assert(sizeof(strata_rules) == 40 && sizeof(strata_freed) == 24 &&
                  sizeof(strata_quarantine_restored) == 24,
              "structs");
#if UINTPTR_MAX == UINT64_MAX
static_assert(sizeof(strata_presence) == 80 && sizeof(strata_output) == 24, "structs");
static_assert(sizeof(strata_comment) == 24 && sizeof(strata_commit) == 32, "elements of arrays");
static_assert(sizeof(strata_task) == 224 && offsetof(strata_task, imported) == 176, "as in 0.1.0");
#endif

/* These only have to compile. The first has the fields of 0.2.0, by position. */
const strata_event edit = {1,  "", 0,     "", "",    STRATA_EDIT, "",   "",
                           "", 0,  false, 0,  false, false,       "+b", 2};
const strata_event repeat = {.repeats = true};
const enum strata_column column = STRATA_COLUMN_READY;
const strata_agent agent = {.presence = {.since_ms = 1, .text = "a"}, .claimed_ms = 1};
const strata_task_change change = {
    .rules = {.term_ms = 1, .timeout_ms = 1}, .group = STRATA_NO, .unfinished = true};
const strata_commit commit = {.task = "", .id = "", .branch = "", .fetched = true};
const strata_task_details details = {.place = 1,
                                     .commit = "",
                                     .branch = "",
                                     .left_tree = "",
                                     .left_paths = "",
                                     .uncommitted = "",
                                     .missing = &commit,
                                     .missing_count = 1};
const strata_line_repair repair = {
    .replaced = "", .with = "", .from = "", .give_up_ledger = true, .visit = NULL, .arg = NULL};

static strata *ann, *bob;
static int visits;

#define VISITS(count, call) assert((visits = 0, (call) == STRATA_OK && visits == (count)))

/* Defines a visitor that counts the calls for which the condition holds. */
#define VISITOR(name, condition, ...)                                                              \
    static int name(void *arg, __VA_ARGS__)                                                        \
    {                                                                                              \
        visits += (condition);                                                                     \
        return 0;                                                                                  \
    }

VISITOR(on_task, strcmp(id, "3") == 0 && title != NULL, const char *id, const char *title)
VISITOR(on_placed, place >= 0 && t->id[0] != '\0', int place, const strata_task *t)
VISITOR(on_rules, strcmp(channel, "web") == 0 && r->attempts == 2, const char *channel,
        const strata_rules *r)
VISITOR(on_attribute, a->present, const strata_attribute *a)
VISITOR(on_operation, o != NULL, const strata_operation *o)
VISITOR(on_holding,
        h->kind == STRATA_HOLDS_PATHS && h->name && h->holder && !h->running && h->token &&
            h->since_ms,
        const strata_holding *h)
VISITOR(on_line, l->size == 1 && l->text[0] == 'a' && l->agent && l->time_ms, const strata_line *l)
VISITOR(on_quarantined, q->name && q->path && q->kind && q->size && q->time_ms,
        const strata_quarantined *q)

static void on_sent(void *kept, const char *to, const char *id)
{
    SAME(to, "bob");
    strcpy(kept, id);
}

static void on_message(void *arg, const strata_message *m)
{
    visits += m->question || m->answers[0] != '\0';
}

static strata *open_as(const char *name)
{
    strata_options options = {.size = sizeof options, .agent = name};
    strata_error error;
    strata *s;
    OK(strata_open(".", &options, &s, &error));
    return s;
}

static void add(strata_task_new task)
{
    char id[STRATA_TASK_SIZE];
    task.size = sizeof task;
    OK(strata_task_add(ann, &task, 0, id, NULL));
}

static void plan(void)
{
    uint64_t count, counts[STRATA_COLUMNS];
    strata_task task;
    OK(strata_rules_set(ann, "web", &(strata_rules){.attempts = 2}));
    VISITS(1, strata_rules_each(ann, on_rules, NULL));
    add((strata_task_new){.title = "epic", .group = true, .rules.at_once = 2});
    add((strata_task_new){.title = "part", .parent = "1", .rules.review = STRATA_YES});
    add((strata_task_new){.title = "ship", .after = (const char *[]){"1"}, .after_count = 1});
    OK(strata_task_move(ann, "3", "2", true));
    VISITS(1, strata_task_dependents(ann, "1", 1, on_task, NULL));
    VISITS(1, strata_task_chain(ann, "3", on_placed, NULL));
    VISITS(3, strata_task_board(ann, NULL, 0, counts, on_placed, NULL));
    assert(counts[STRATA_COLUMN_READY] == 1);
    OK(strata_task_bottleneck(ann, &task, &count));
    SAME(task.id, "2");
}

static void review(void)
{
    strata_task_query query = {.size = sizeof query, .agent = "ann", .flags = STRATA_QUERY_ONE};
    strata_task_end end = {.size = sizeof end, .id = "2", .state = "done", .commit = ""};
    strata_task_details d = {.size = sizeof d};
    strata_task_taken taken;
    bool accepted;
    int news;
    OK(strata_task_comment(ann, "2", "careful"));
    OK(strata_wait(ann, &query, 0, 0, 0, &news, &taken));
    assert(news == STRATA_NEWS_TASK);
    end.token = taken.token;
    OK(strata_task_check(ann, "2", taken.token));
    OK(strata_task_finish(ann, &end, &accepted));
    OK(strata_task_describe(ann, "2", STRATA_DETAILS_CODE, &d));
    assert(d.task.in_review && d.rules.at_once == 2 && d.submitted_ms > 0);
    assert(d.comment_count == 1 && d.comments[0].time_ms > 0);
    SAME(d.comments[0].text, "careful");
    SAME(d.comments[0].author, d.submitted_by);
    assert(strata_task_review(ann, "2", true, NULL, NULL) == STRATA_DENIED);
    OK(strata_task_review(bob, "2", true, NULL, NULL));
    OK(strata_task_describe(ann, "2", STRATA_DETAILS_EFFECTS, &d));
    assert(d.effect_count == 2 && d.effects[1].id[0] != '\0');
    SAME(d.accepted_by, "bob");
    OK(strata_task_describe(ann, "1", 0, &d));
    assert(d.task.group && d.task.finished && d.parts == 1 && d.open_parts == 0);
}

static void passing_on(void)
{
    strata_task_details d = {.size = sizeof d};
    strata_task_taken taken;
    strata_freed freed;
    OK(strata_task_claim_as(ann, "3", 0, 0, 0, &taken));
    OK(strata_task_claim_as(bob, "3", STRATA_CLAIM_TAKE_OVER, 0, 0, &taken));
    OK(strata_agent_free(ann, "bob", "it hangs", &freed));
    assert(freed.tasks == 1 && freed.reservations == 0 && freed.locks == 0);
    OK(strata_task_describe(ann, "3", 0, &d));
    SAME(d.left_by, "bob");
    SAME(d.left_why, "it hangs");
    assert(strata_task_free(ann, "3") == STRATA_CONFLICT);
    OK(strata_task_handoff(ann, "3", "bob", NULL));
}

static void messages(void)
{
    char id[STRATA_TASK_SIZE], answer[STRATA_TASK_SIZE];
    strata_message_new m = {.size = sizeof m, .text = "why", .text_size = 3, .question = true};
    strata_news news = {
        .size = sizeof news, .messages_max = 9, .message = on_message, .task = NULL, .arg = NULL};
    OK(strata_message_post_all(ann, &m, on_sent, id));
    VISITS(1, strata_agent_news(bob, "bob", &news));
    VISITS(1, strata_search_for(bob, "bob", "why", 9, on_attribute, NULL));
    VISITS(0, strata_search_for(bob, "eve", "why", 9, on_attribute, NULL));
    m.question = false;
    m.answers = id;
    OK(strata_message_post(bob, &m, answer));
    VISITS(1, strata_agent_news(ann, "ann", &news));
}

static void sessions(void)
{
    strata_session session = {.size = sizeof session,
                              .client = "claude",
                              .id = "a",
                              .sub = NULL,
                              .process = 0,
                              .current = false};
    strata_session found = session;
    strata *s = open_as(NULL);
    assert(strata_session_find(&found));
    OK(strata_session_join(s, &session));
    SAME(strata_agent_name(s), "claude-1");
    assert(strata_agent_has_company(s));
    strata_agent_tool_call(s, NULL, false);
    strata_agent_sign(s, "next");
    assert(strata_agent_presence(ann, "claude-1").state == STRATA_PRESENCE_WAITING);
    strata_session_end(s, &session);
    strata_close(s);
    assert(strata_agent_presence(ann, "claude-1").state == STRATA_PRESENCE_ENDED);
}

static void evidence(void)
{
    strata_op_request r = {
        .size = sizeof r, .key = "pay", .command = "pay 5", .directory = "/shop", .task = "3"};
    const strata_op_description *d;
    strata_op_answer answer;
    strata_output output;
    OK(strata_op_begin(ann, &r, &answer));
    strata_output_writer *w = strata_output_begin(ann, STRATA_OUTPUT_OPERATION, "pay");
    strata_output_add(w, "no", 2);
    strata_output_end(w, false);
    OK(strata_op_refuse(ann, "pay", answer.token, "closed", answer.executor));
    OK(strata_output_read(ann, STRATA_OUTPUT_OPERATION, "pay", &output));
    assert(output.size == 2 && output.total == 2 && memcmp(output.text, "no", 2) == 0);
    OK(strata_op_describe(ann, "pay", &d));
    SAME(d->command, "pay 5");
    SAME(d->directory, "/shop");
    SAME(d->task, "3");
    SAME(d->agent, "ann");
    VISITS(1, strata_op_each_of_task(ann, "3", on_operation, NULL));
    OK(strata_op_retry(ann, "pay"));
}

static void files(void)
{
    char tree[STRATA_PATH_SIZE], pattern[STRATA_PATH_SIZE];
    strata_reserve_request r = {.size = sizeof r, .tree = tree, .ttl_ms = 600000};
    uint64_t tokens[2];
    size_t count;
    bool changed;
    assert(strata_work_tree(NULL, tree));
    OK(strata_reserve_resolve(ann, NULL, "./src/", true, pattern));
    SAME(pattern, "src/**");
    OK(strata_reserve_all(ann, &r, (const char *[]){pattern, "a.c"}, 2, tokens));
    VISITS(2, strata_holding_each(ann, "ann", STRATA_HOLDS_PATHS, on_holding, NULL));
    OK(strata_holdings_release(ann, "ann", STRATA_HOLDS_PATHS, &count));
    assert(count == 2);

    OK(strata_append(ann, "notes.md", "a", 1));
    OK(strata_track(ann, "notes.md"));
    VISITS(1, strata_file_lines(ann, "notes.md", 0, on_line, NULL));
    OK(strata_file_revert(ann, "notes.md", 4102444800000, &changed));
    assert(!changed);
}

static void repairs(void)
{
    strata_line_repair how = {.size = sizeof how, .fix = false};
    strata_quarantine_restored restored = {.written = 0, .outdated = 0, .others = 0};
    strata_error error;
    const char *text;
    uint64_t cursor;
    size_t size;
    int fd;
    OK(strata_answer_turn(ann, 1000, &fd));
    close(fd);
    assert(strata_pending_settled(ann, "none", &cursor) == STRATA_NOT_FOUND);
    VISITS(0, strata_quarantine_each(ann, on_quarantined, NULL));
    assert(strata_quarantine_read(ann, "none", &text, &size) == STRATA_NOT_FOUND);
    assert(strata_quarantine_restore(ann, "none", true, &restored) == STRATA_NOT_FOUND);
    assert(strata_quarantine_dismiss(ann, "none") == STRATA_NOT_FOUND);
    OK(strata_repair_lines(".", NULL, &how, &error));
}

/* Gives a struct the size that it had before `field` was added, and puts rubbish behind that. */
#define END_BEFORE(v, field)                                                                       \
    ((v).size = offsetof(__typeof__(v), field),                                                    \
     memset((char *)&(v) + (v).size, 0x55, sizeof(v) - (v).size))

/* What a program does that was compiled with the header of 0.2.0. */
static void earlier_sizes(void)
{
    char id[STRATA_TASK_SIZE];
    strata_task_new task = {.title = "old", .channel = "old"};
    strata_task_change retitle = {.title = "older"};
    strata_task_query query = {.channel = "old", .agent = "ann"};
    strata_task_end end = {.id = id, .state = "done"};
    strata_message_new message = {.to = "bob", .text = "hi", .text_size = 2};
    strata_op_request request = {.key = "old"};
    strata_task_taken taken;
    strata_op_answer answer;
    bool accepted;
    END_BEFORE(task, rules);
    END_BEFORE(retitle, rules);
    END_BEFORE(query, flags);
    END_BEFORE(end, commit);
    END_BEFORE(message, answers);
    END_BEFORE(request, command);
    for (int i = 0; i < 2; i++) {
        OK(strata_task_add(ann, &task, 0, id, NULL));
        OK(strata_task_update(ann, id, &retitle, 0));
        OK(strata_task_next(ann, &query, 0, 0, 0, NULL, &taken));
    }
    end.token = taken.token;
    OK(strata_task_finish(ann, &end, &accepted));
    OK(strata_message_post(ann, &message, id));
    OK(strata_op_begin(ann, &request, &answer));
    OK(strata_op_refuse(ann, "old", answer.token, "closed", answer.executor));
}

int main(void)
{
    strata_init_options init = {.size = sizeof init, .name = "desk"};
    strata_init_result result;
    strata_error error;
    SAME(STRATA_LINK_GROUP, "strata:group");
    SAME(STRATA_LINK_FORMER_KEY, "strata:former-key");
    SAME(STRATA_MISSING_MARK, " (missing)");
    OK(strata_init(".", &init, &result, &error));
    ann = open_as("ann");
    bob = open_as("bob");
    plan();
    review();
    passing_on();
    messages();
    sessions();
    evidence();
    files();
    earlier_sizes();
    repairs();
    strata_close(bob);
    strata_close(ann);
    return 0;
}
