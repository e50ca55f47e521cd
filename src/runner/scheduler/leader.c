/* leader.c - see leader.h. */
#include "runner/scheduler/leader_internal.h"

/* The outlook reads each open task, so it is kept. But claims and pauses end without a record, so it
 * is read again after this time. */
#define OUTLOOK_MS 10000
/* A halted queue tries new work, which may be the fix. That begins within this time. */
#define SETTLE_MS 2000
/* A refused push is waited for as long as so many first pauses. The lander tries several times in them. */
#define REFUSAL_PAUSES 2
/* A lander that ends this often without doing anything has said why. */
#define LANDER_DEATHS_MAX 3

/* --- the state -------------------------------------------------------------------------------- */

size_t leader_size(uint32_t jobs, uint32_t task_count)
{
    return sizeof(struct leader) + 2 * (size_t)jobs * sizeof(struct leader_job) +
           task_count * sizeof(struct leader_task);
}

void leader_init(struct leader *l, const struct leader_settings *settings, uint32_t task_count)
{
    ST_ASSERT(settings->jobs > 0);
    memset(l, 0, leader_size(settings->jobs, task_count));
    l->settings = *settings;
    l->task_count = task_count;
}

struct leader_task *leader_task_row(struct leader *l, uint32_t task)
{
    ST_ASSERT(task >= 1 && task <= l->task_count);
    return (struct leader_task *)(void *)(l->jobs + leader_job_count(l)) + (task - 1);
}

struct leader_task leader_task_of(const struct leader *l, uint32_t task)
{
    ST_ASSERT(task >= 1 && task <= l->task_count);
    const struct leader_task *rows = (const void *)(l->jobs + leader_job_count(l));
    return rows[task - 1];
}

void leader_grow(struct leader *l, uint32_t task_count)
{
    ST_ASSERT(task_count > l->task_count);
    uint32_t known = l->task_count;
    l->task_count = task_count;
    memset(leader_task_row(l, known + 1), 0, (task_count - known) * sizeof(struct leader_task));
}

static uint32_t count_jobs(const struct leader *l, enum leader_job_state state)
{
    uint32_t count = 0;
    for (uint32_t i = 0; i < leader_job_count(l); i++)
        count += l->jobs[i].state == state;
    return count;
}

static bool has_no_job_at_work(const struct leader *l)
{
    return count_jobs(l, JOB_BUSY) + count_jobs(l, JOB_ASKED) == 0;
}

bool leader_job_has_task(const struct leader *l, uint32_t task)
{
    for (uint32_t i = 0; i < leader_job_count(l); i++)
        if (l->jobs[i].state == JOB_BUSY && l->jobs[i].task == task)
            return true;
    return false;
}

bool leader_is_ending(const struct leader *l)
{
    bool is_at_limit = l->settings.limit != 0 && l->attempts >= l->settings.limit;
    return l->is_ending || is_at_limit;
}

void leader_begin_to_end(struct leader *l, int status)
{
    l->is_ending = true;
    if (l->status == 0)
        l->status = status;
}

static void lead_on(struct leader_turn *t, enum leader_order_kind kind, enum leader_phase phase)
{
    leader_give(t, (struct leader_order){.kind = kind});
    t->l->phase = phase;
}

/* --- trees ------------------------------------------------------------------------------------ */

void leader_note_spare_tree(struct leader *l, uint32_t task)
{
    struct leader_task *row = leader_task_row(l, task);
    if (!l->settings.has_trees || row->has_spare_tree)
        return;

    row->has_spare_tree = true;
    l->spare_trees++;
}

/* Git removes a tree's directory first, and its own entry second. The lock goes last. So a lock without
 * a directory shows that a process was killed in between, and that the entry may be left. */
static void hear_of_tree(struct leader_turn *t, const struct leader_event *found)
{
    if (found->has_directory)
        leader_note_spare_tree(t->l, found->task);
    else
        leader_give(t, (struct leader_order){.kind = LEADER_REMOVE_REMAINS, .task = found->task});
}

/* False: there is none. */
static bool remove_a_tree(struct leader_turn *t)
{
    struct leader *l = t->l;
    if (l->spare_trees == 0)
        return false;

    uint32_t task = 1;
    while (!leader_task_row(l, task)->has_spare_tree)
        task++;

    leader_task_row(l, task)->has_spare_tree = false;
    l->spare_trees--;
    leader_give(t, (struct leader_order){.kind = LEADER_REMOVE_TREE, .task = task});
    return true;
}

/* Other processes land and are killed, too. So all trees are looked at, when a run begins and ends. */
static void list_trees(struct leader_turn *t, enum leader_phase phase)
{
    lead_on(t, t->l->settings.has_trees ? LEADER_LIST_TREES : LEADER_WAIT, phase);
}

/* --- the ends of a turn ----------------------------------------------------------------------- */

/* Removing a tree takes a while, so that is put off until the jobs have their orders. */
static void rest(struct leader_turn *t)
{
    bool has_tidied = count_jobs(t->l, JOB_ASKED) == 0 && remove_a_tree(t);
    uint64_t ms = has_tidied ? 0 : LEADER_LOOK_MS;
    leader_give(t, (struct leader_order){.kind = LEADER_WAIT, .ms = ms});
    t->l->phase = LEADER_WAITS;
}

static void close_run(struct leader_turn *t)
{
    struct leader *l = t->l;
    ST_ASSERT(l->interrupts == 2 || has_no_job_at_work(l));
    memset(l->jobs, 0, leader_job_count(l) * sizeof *l->jobs);
    l->lander.runs = false;

    leader_give(t, (struct leader_order){.kind = LEADER_DISMISS_ALL});
    list_trees(t, LEADER_TIDIES);
}

static void tidy(struct leader_turn *t)
{
    if (remove_a_tree(t))
        lead_on(t, LEADER_WAIT, LEADER_TIDIES);
    else
        lead_on(t, LEADER_EXIT, LEADER_IS_OVER);
}

/* --- asking a job ----------------------------------------------------------------------------- */

/* The agent that handed it in may still be at work in its tree. */
bool leader_may_review(const struct leader *l, uint32_t task)
{
    return leader_task_of(l, task).review_tries < LEADER_REVIEW_TRIES_MAX &&
           !leader_job_has_task(l, task);
}

/* One that runs already is preferred. */
static uint32_t free_job(const struct leader *l, bool reviews)
{
    uint32_t first = reviews ? l->settings.jobs : 0;
    uint32_t absent = UINT32_MAX;
    for (uint32_t i = first; i < first + l->settings.jobs; i++) {
        if (l->jobs[i].state == JOB_IDLE)
            return i;
        if (l->jobs[i].state == JOB_ABSENT && absent == UINT32_MAX)
            absent = i;
    }

    ST_ASSERT(absent != UINT32_MAX);
    return absent;
}

static void ask_a_job(struct leader_turn *t, uint32_t review)
{
    struct leader *l = t->l;
    ST_ASSERT(!l->is_ending);
    ST_ASSERT(!l->brakes.has_stopped && !l->brakes.is_refused && !l->brakes.awaits_recovery);
    ST_ASSERT(review == 0 || leader_may_review(l, review));

    /* Other work waits for a task with precedence. So that comes first, unless it is a suspect. */
    uint32_t task = review != 0 ? review : precedence_find(l, PRECEDENCE_AWAITS_JOB);
    if (review == 0 && task != 0 && leader_suspicion(l, task) > 0)
        task = 0;

    uint32_t index = free_job(l, review != 0);
    struct leader_job *job = &l->jobs[index];
    leader_give(t, (struct leader_order){.kind = LEADER_ASK_JOB,
                                         .job = index,
                                         .task = task,
                                         .is_new = job->state == JOB_ABSENT,
                                         .is_choosy = task == 0 && suspects_exist(l),
                                         .is_alone = has_no_job_at_work(l),
                                         .amount = l->amount});

    job->state = JOB_ASKED;
    job->task = task;
    job->asked_ms = t->now.awake_ms;
    job->knows_limit = true;
    rest(t);
}

static void hear_review_found(struct leader_turn *t, uint32_t review)
{
    if (review == 0)
        precedence_lapse(t, precedence_find(t->l, PRECEDENCE_AWAITS_REVIEW));
    ask_a_job(t, review);
}

/* Such a task is failed at its next release, but only if no other job takes it first. */
static bool is_task_in_loop(struct leader *l)
{
    for (uint32_t i = 0; i < l->settings.jobs; i++) {
        const struct leader_job *job = &l->jobs[i];
        if (job->state == JOB_BUSY &&
            leader_task_row(l, job->task)->releases >= LEADER_RELEASES_MAX)
            return true;
    }
    return false;
}

/* Reviews come first, because other tasks wait for them. */
static void use_a_free_job(struct leader_turn *t)
{
    struct leader *l = t->l;
    uint32_t allowed = brakes_allowed_jobs(t);
    if (l->is_last_ask && allowed == 0)
        close_run(t);
    else if (count_jobs(l, JOB_BUSY) >= allowed || is_task_in_loop(l))
        rest(t);
    else if (l->settings.reviews)
        lead_on(t, LEADER_FIND_REVIEW, LEADER_FINDS_REVIEW);
    else
        ask_a_job(t, 0);
}

/* --- looking ---------------------------------------------------------------------------------- */

/* For when no job is at work, and nothing lands. */
static bool is_worth_waiting(const struct leader_turn *t)
{
    const struct leader *l = t->l;
    ST_ASSERT(l->has_outlook);
    if (brakes_allowed_jobs(t) == 0)
        return l->has_ready || l->may_get_more;
    if (!l->settings.is_run)
        return t->now.awake_ms - l->worked_ms < l->settings.wait_ms;

    /* Whoever pauses a run means to resume it. */
    return l->may_get_more || (l->brakes.is_paused && l->has_ready);
}

/* The outlook comes before the order. So what becomes ready in between is still found. */
static void follow_outlook(struct leader_turn *t)
{
    t->l->is_last_ask = !is_worth_waiting(t);
    use_a_free_job(t);
}

bool outlook_has_ready(const struct leader_outlook *n)
{
    return n->ready + n->free_reviews > 0;
}

bool outlook_may_get_more(const struct leader_outlook *n)
{
    /* A claim in another channel may be what a task waits for, or count against --at-once. */
    bool may_be_freed = n->claimed_anywhere > 0 && n->ready + n->waiting > 0;
    bool others_work = n->claimed > 0 || n->in_review > n->free_reviews || may_be_freed;
    return n->is_unread || others_work || n->due_soon > 0;
}

static void hear_outlook(struct leader_turn *t, const struct leader_outlook *outlook)
{
    struct leader *l = t->l;
    l->has_ready = outlook_has_ready(outlook);
    l->may_get_more = outlook_may_get_more(outlook);
    l->has_outlook = true;
    l->outlook_ms = t->now.awake_ms;
    follow_outlook(t);
}

/* A network comes back by itself. A refusal mostly stays, but may also be a short fault of the server. */
static bool is_remote_worth_waiting(struct leader_turn *t, const struct leader_sight *sight)
{
    struct leader *l = t->l;
    bool awaits_remote = sight->remote_is_away || sight->push_is_refused;
    if (awaits_remote && !l->lander.awaits_remote)
        l->lander.remote_since_ms = t->now.awake_ms;
    l->lander.awaits_remote = awaits_remote;
    if (!awaits_remote || !l->settings.is_run || l->is_ending)
        return false;

    uint64_t patience_ms =
        sight->remote_is_away ? LEADER_REMOTE_MS_MAX : REFUSAL_PAUSES * l->settings.first_pause_ms;
    return t->now.awake_ms - l->lander.remote_since_ms < patience_ms;
}

/* Starts the lander if that is needed. Returns whether it can still land something without a person. */
static bool see_landing(struct leader_turn *t, const struct leader_sight *sight)
{
    struct leader_lander *lander = &t->l->lander;
    bool remote_may_return = is_remote_worth_waiting(t, sight);
    if (!t->l->settings.lands || !sight->has_work_to_land || lander->deaths >= LANDER_DEATHS_MAX)
        return false;

    if (!lander->runs) {
        lander->runs = true;
        lander->news_ms = t->now.awake_ms;
        leader_give(t, (struct leader_order){.kind = LEADER_START_LANDER});
    }

    bool has_a_task = lander->is_busy || sight->lander_has_task;
    bool may_begin = t->now.awake_ms - lander->news_ms < SETTLE_MS;
    return !sight->queue_is_halted || has_a_task || may_begin || remote_may_return;
}

static void hear_sight(struct leader_turn *t, const struct leader_sight *sight)
{
    struct leader *l = t->l;
    bool lands = see_landing(t, sight);
    brakes_see(t, sight);
    bool is_quiet = has_no_job_at_work(l) && !lands;

    if (leader_is_ending(l)) {
        if (is_quiet)
            close_run(t);
        else
            rest(t);
        return;
    }

    if (sight->has_changed || t->now.awake_ms - l->outlook_ms >= OUTLOOK_MS)
        l->has_outlook = false;

    bool may_end = is_quiet && !l->settings.follows;
    bool needs_person = l->brakes.has_stopped || l->brakes.is_refused;
    if (!may_end || needs_person) {
        l->is_last_ask = may_end;
        use_a_free_job(t);
    } else if (l->has_outlook) {
        follow_outlook(t);
    } else {
        lead_on(t, LEADER_READ_OUTLOOK, LEADER_READS_OUTLOOK);
    }
}

static void begin_turn(struct leader_turn *t)
{
    struct leader *l = t->l;
    for (uint32_t i = 0; i < leader_job_count(l); i++)
        if (l->jobs[i].state == JOB_BUSY)
            brakes_job_runs(t, &l->jobs[i]);

    bool is_asking = count_jobs(l, JOB_ASKED) > 0;
    bool is_due = l->should_ask || t->now.awake_ms - l->looked_ms >= LEADER_LOOK_MS;
    if (l->interrupts == 2 || l->is_exhausted) {
        close_run(t);
    } else if (is_due && !is_asking) {
        l->should_ask = false;
        l->looked_ms = t->now.awake_ms;
        lead_on(t, LEADER_LOOK, LEADER_LOOKS);
    } else {
        rest(t);
    }
}

/* --- one step --------------------------------------------------------------------------------- */

static void hear_interrupt(struct leader_turn *t, bool is_urgent)
{
    struct leader *l = t->l;
    if (!is_urgent && !l->is_ending && l->phase != LEADER_TIDIES)
        leader_tell(t, NOTICE_FINISHING);

    l->interrupts = is_urgent || l->interrupts > 0 ? 2 : 1;
    l->should_ask = true;
    leader_begin_to_end(l, 0);
}

/* To start the command again is an answer to its case of quick failures. */
static void begin_run(struct leader_turn *t)
{
    t->l->should_ask = true;
    t->l->worked_ms = t->now.awake_ms;
    leader_give(t, (struct leader_order){.kind = LEADER_RESUME});
    list_trees(t, LEADER_WAITS);
}

static bool is_expected(const struct leader *l, const struct leader_event *event)
{
    switch (event->kind) {
    case LEADER_BEGIN:
        return l->phase == LEADER_IS_NEW;
    case LEADER_LEADING_SEEN:
    case LEADER_SAW:
        return l->phase == LEADER_LOOKS;
    case LEADER_OUTLOOK:
        return l->phase == LEADER_READS_OUTLOOK;
    case LEADER_REVIEW_FOUND:
        return l->phase == LEADER_FINDS_REVIEW;
    case LEADER_JOB_REPORTED:
    case LEADER_JOB_DIED:
        return l->phase == LEADER_WAITS && event->job < leader_job_count(l);
    case LEADER_TURN:
    case LEADER_INTERRUPTED:
    case LEADER_TREE_FOUND:
        return l->phase == LEADER_WAITS || l->phase == LEADER_TIDIES;
    default:
        return l->phase != LEADER_IS_NEW && l->phase != LEADER_IS_OVER;
    }
}

static void hear(struct leader_turn *t, const struct leader_event *event)
{
    switch (event->kind) {
    case LEADER_BEGIN:
        begin_run(t);
        break;
    case LEADER_TURN:
        if (t->l->phase == LEADER_TIDIES)
            tidy(t);
        else
            begin_turn(t);
        break;
    case LEADER_LEADING_SEEN:
        precedence_see(t, event);
        break;
    case LEADER_SAW:
        hear_sight(t, &event->sight);
        break;
    case LEADER_OUTLOOK:
        hear_outlook(t, &event->outlook);
        break;
    case LEADER_REVIEW_FOUND:
        hear_review_found(t, event->task);
        break;
    case LEADER_JOB_REPORTED:
        leader_hear_report(t, event);
        break;
    case LEADER_JOB_DIED:
        leader_hear_death(t, event);
        break;
    case LEADER_LANDER_SAID:
        leader_hear_lander(t, event);
        break;
    case LEADER_LANDER_ENDED:
        leader_hear_landers_end(t->l);
        break;
    case LEADER_INTERRUPTED:
        hear_interrupt(t, event->is_urgent);
        break;
    case LEADER_TREE_FOUND:
        hear_of_tree(t, event);
        break;
    case LEADER_TASK_FAILED:
        leader_task_row(t->l, event->task)->releases = 0;
        break;
    case LEADER_LIMIT_UNSTORED:
        t->l->brakes.limit_is_stored = false;
        break;
    }
}

void leader_decide(struct leader *l, const struct leader_event *event, struct leader_time now,
                   struct leader_orders *orders)
{
    ST_ASSERT(is_expected(l, event));
    orders->count = 0;
    hear(&(struct leader_turn){l, now, orders}, event);

    uint32_t asked = count_jobs(l, JOB_ASKED);
    ST_ASSERT(asked <= 1);
    ST_ASSERT(asked + count_jobs(l, JOB_BUSY) <= l->settings.jobs);
    ST_ASSERT(l->spare_trees <= l->task_count);
}
