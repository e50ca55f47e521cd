/*
 * requests.c - plays every way of one task through its pull requests, with two landers.
 *
 *     requests MISHAPS
 *
 * The steps are the real ones (runner/merge_queue/land_steps.h), and the task moves by the real table (engine/causal/stage.h).
 * Git, the forge and the record of runner/merge_queue/land_pull_request.c are a model. Each order of an attempt is one
 * move, so a kill or a lapse of the turn can come between any two.
 */
#include "api/internal/pull_requests.h"
#include "base/pure/buffer.h"
#include "engine/causal/stage.h"
#include "runner/merge_queue/land_steps.h"
#include "strata.h"

#include <stdio.h>
#include <stdlib.h>
#include <xxhash.h>

#define LANDERS     2
#define MISHAPS_MAX 6
/* Only a mishap makes a task need another. */
#define BRANCHES (MISHAPS_MAX + 2)
#define SLOTS    ((size_t)1 << 23)

enum request_state { UNOPENED, OPEN, WANTS_CHANGES, CLOSED, MERGED };

/* Each hand-in has new work, so its token also names that. */
struct request_record {
    uint8_t state, token, retired, work, base;
};

struct forge_branch {
    uint8_t work, request; /* no work: it is not pushed */
};

struct request_lander {
    struct land_steps steps;
    struct request_record record;
    uint8_t token, base;
    bool attempts;
};

struct request_world {
    struct request_lander landers[LANDERS];
    struct forge_branch branches[BRANCHES];
    struct request_record record;
    uint8_t stage, token;
    uint8_t recorded_work; /* that a lander has confirmed */
    uint8_t tip, works; /* of the target: how often it has moved, and a bit for each work on it */
    uint8_t turn;       /* 1 + the lander that has it */
    uint8_t mishaps;    /* that are left */
};

static struct {
    uint64_t *seen;
    size_t count;
    uint32_t steps_played;
    bool has_landed;
} search;

static void require(bool holds, const char *promise)
{
    if (holds)
        return;

    printf("FAILED: %s\n", promise);
    exit(1);
}

static bool target_has(const struct request_world *w, uint8_t work)
{
    return (w->works >> work & 1) != 0;
}

static bool is_open(const struct forge_branch *branch)
{
    return branch->request == OPEN || branch->request == WANTS_CHANGES;
}

static void move_task(struct request_world *w, enum strata_stage to, enum st_mover by)
{
    require(st_stage_may_move(w->stage, to, by), "a task moves only by the table");
    w->stage = (uint8_t)to;
}

/* --- an attempt ------------------------------------------------------------------------------- */

static struct land_step_event answer(enum land_answer what)
{
    return (struct land_step_event){.answer = what};
}

static struct land_step_event again(void)
{
    return (struct land_step_event){.answer = LAND_HINDERED, .hindrance = LAND_AGAIN};
}

static bool has_token(const struct request_world *w, const struct request_lander *l)
{
    return w->stage == STRATA_STAGE_LANDING && w->token == l->token;
}

static struct land_step_event store(struct request_world *w, struct request_lander *l, int state)
{
    if (!has_token(w, l))
        return again();

    l->record.state = (uint8_t)state;
    l->record.token = l->token;
    w->record = l->record;
    return answer(LAND_OK);
}

static struct land_step_event read_request(const struct request_world *w, struct request_lander *l)
{
    l->record = w->record;
    if (l->record.state == ST_PULL_REQUEST_NONE || l->record.state == ST_PULL_REQUEST_MERGED)
        return answer(LAND_ABSENT);
    return answer(l->record.work == l->token ? LAND_OK : LAND_OUTDATED);
}

static struct land_step_event ask(struct request_world *w, const struct request_lander *l)
{
    struct forge_branch *branch = &w->branches[l->record.retired];
    require(branch->work != 0, "the forge is asked only about a branch that is pushed");
    if (branch->request == UNOPENED)
        branch->request = OPEN;

    if (branch->request == MERGED)
        return answer(LAND_SAID_MERGED);
    if (branch->request == CLOSED)
        return answer(LAND_SAID_CLOSED);

    bool complains = branch->request == WANTS_CHANGES && branch->work == l->record.work;
    return answer(complains ? LAND_SAID_CHANGES : LAND_SAID_WAITING);
}

static struct land_step_event push(struct request_world *w, const struct request_lander *l)
{
    struct forge_branch *branch = &w->branches[l->record.retired];
    if (!has_token(w, l))
        return again();

    if (branch->request == WANTS_CHANGES)
        branch->request = OPEN;
    branch->work = l->token;
    return answer(LAND_OK);
}

static struct land_step_event confirm(struct request_world *w, const struct request_lander *l)
{
    if (!target_has(w, l->record.work))
        return answer(LAND_ABSENT);

    if (l->record.work == l->token && has_token(w, l))
        w->recorded_work = l->token;
    return answer(LAND_PRESENT);
}

static int state_for(enum landing_reason reason)
{
    if (reason == LANDING_REQUEST_CLOSED)
        return ST_PULL_REQUEST_CLOSED;
    return reason == LANDING_REQUEST_OPEN ? ST_PULL_REQUEST_WAITING : ST_PULL_REQUEST_UNCONFIRMED;
}

static struct land_step_event end(struct request_world *w, const struct request_lander *l,
                                  enum strata_stage stage)
{
    if (!has_token(w, l))
        return again();

    move_task(w, stage, ST_BY_LANDER);
    return answer(LAND_OK);
}

static struct land_step_event obey(struct request_world *w, unsigned who)
{
    struct request_lander *l = &w->landers[who];
    switch (l->steps.order.step) {
    case LAND_READ_REQUEST:
        return read_request(w, l);
    case LAND_READ_TARGET:
        l->base = w->tip;
        return answer(LAND_OK);
    case LAND_FIND_WORK:
        return answer(w->recorded_work == l->token ? LAND_PRESENT : LAND_ABSENT);
    case LAND_CHECK_RESULT:
    case LAND_CHECK_TARGET:
        return (struct land_step_event){.answer = LAND_CHECK_ENDED, .verdict = LAND_CHECK_PASSED};
    case LAND_LOOK_AGAIN:
        return w->turn == who + 1 ? answer(LAND_OK) : again();
    case LAND_ASK:
        return ask(w, l);
    case LAND_COMPARE:
        return answer(l->record.base == l->base ? LAND_OK : LAND_OUTDATED);
    case LAND_PUSH:
        return push(w, l);
    case LAND_NOTE_PUSH:
        l->record.work = l->token;
        l->record.base = l->base;
        return store(w, l, ST_PULL_REQUEST_PUSHED);
    case LAND_CONFIRM:
        return confirm(w, l);
    case LAND_RETIRE:
        l->record.retired++;
        require(l->record.retired < BRANCHES, "only a mishap makes a task need another branch");
        return store(w, l, ST_PULL_REQUEST_MERGED);
    case LAND_AWAIT:
        return store(w, l, state_for(l->steps.order.reason));
    case LAND_END_TASK:
        return end(w, l, STRATA_STAGE_DONE);
    case LAND_SEND_BACK:
        return end(w, l, STRATA_STAGE_READY);
    default:
        require(l->steps.order.step != LAND_MOVE, "only the forge moves the target");
        return answer(LAND_OK);
    }
}

/* --- moves: each returns whether it is possible ----------------------------------------------- */

static bool end_lander(struct request_world *w, unsigned who)
{
    bool attempts = w->landers[who].attempts;
    memset(&w->landers[who], 0, sizeof w->landers[who]);
    if (w->turn == who + 1)
        w->turn = 0;
    return attempts;
}

static bool begin_attempt(struct request_world *w, unsigned who)
{
    struct request_lander *l = &w->landers[who];
    if (l->attempts || w->turn != 0 || w->stage != STRATA_STAGE_LANDING)
        return false;

    w->turn = (uint8_t)(who + 1);
    l->attempts = true;
    l->token = w->token;
    (void)land_steps_begin(&l->steps, (struct land_plan){.is_rule_known = true,
                                                         .lands = true,
                                                         .checks = true,
                                                         .has_commit = true,
                                                         .needs_request = true});
    return true;
}

static bool take_step(struct request_world *w, unsigned who)
{
    struct request_lander *l = &w->landers[who];
    if (!l->attempts)
        return false;

    search.steps_played |= UINT32_C(1) << l->steps.order.step;
    if (land_steps_next(&l->steps, obey(w, who)).step == LAND_FINISH)
        (void)end_lander(w, who);
    return true;
}

static bool lose_turn(struct request_world *w, unsigned who)
{
    bool has_turn = w->turn == who + 1;
    w->turn = 0;
    return has_turn;
}

static bool end_request(struct request_world *w, unsigned branch, enum request_state state)
{
    bool was_open = is_open(&w->branches[branch]);
    w->branches[branch].request = (uint8_t)state;
    return was_open;
}

static bool merge(struct request_world *w, unsigned branch)
{
    w->works |= (uint8_t)(1U << w->branches[branch].work);
    w->tip++;
    return end_request(w, branch, MERGED);
}

static bool only_say_merged(struct request_world *w, unsigned branch)
{
    return end_request(w, branch, MERGED);
}

static bool close_request(struct request_world *w, unsigned branch)
{
    return end_request(w, branch, CLOSED);
}

static bool want_changes(struct request_world *w, unsigned branch)
{
    return end_request(w, branch, WANTS_CHANGES);
}

static bool move_target(struct request_world *w, unsigned who)
{
    (void)who;
    w->tip++;
    return true;
}

static bool hand_in(struct request_world *w, unsigned who)
{
    (void)who;
    if (w->stage != STRATA_STAGE_READY)
        return false;

    w->stage = STRATA_STAGE_LANDING;
    w->token++;
    return true;
}

static bool hand_in_fix(struct request_world *w, unsigned who)
{
    (void)who;
    w->token++;
    return w->stage == STRATA_STAGE_LANDING;
}

static bool answer_case(struct request_world *w, unsigned who)
{
    (void)who;
    struct request_record *r = &w->record;
    bool is_case = r->state == ST_PULL_REQUEST_CLOSED || r->state == ST_PULL_REQUEST_UNCONFIRMED;
    r->state = ST_PULL_REQUEST_NONE;
    r->retired++;
    return is_case && r->token == w->token && w->stage == STRATA_STAGE_LANDING;
}

static const struct request_move {
    bool (*play)(struct request_world *w, unsigned who);
    unsigned count;
    bool is_mishap;
} moves[] = {
    {begin_attempt, LANDERS, false}, {take_step, LANDERS, false},
    {merge, BRANCHES, false},        {hand_in, 1, false},
    {answer_case, 1, false},         {end_lander, LANDERS, true},
    {lose_turn, LANDERS, true},      {only_say_merged, BRANCHES, true},
    {close_request, BRANCHES, true}, {want_changes, BRANCHES, true},
    {move_target, 1, true},          {hand_in_fix, 1, true},
};

/* --- the search ------------------------------------------------------------------------------- */

static void check_promises(const struct request_world *w)
{
    unsigned open_count = 0;
    for (size_t i = 0; i < BRANCHES; i++)
        open_count += is_open(&w->branches[i]);
    require(open_count <= 1, "a task never has two pull requests");

    bool is_done = w->stage == STRATA_STAGE_DONE;
    require(!is_done || target_has(w, w->token),
            "a task is done only with its change on the target");
    search.has_landed |= is_done;
}

static bool is_new(const struct request_world *w)
{
    uint64_t key = XXH3_64bits(w, sizeof *w) | 1;
    size_t slot = (size_t)(key >> 1) % SLOTS;
    while (search.seen[slot] != 0 && search.seen[slot] != key)
        slot = (slot + 1) % SLOTS;
    if (search.seen[slot] == key)
        return false;

    require(++search.count < SLOTS / 2, "the states fit into the table");
    search.seen[slot] = key;
    return true;
}

static void explore(const struct request_world *w)
{
    check_promises(w);
    if (!is_new(w))
        return;

    for (const struct request_move *move = moves; move < moves + sizeof moves / sizeof *moves;
         move++) {
        for (unsigned who = 0; who < move->count && w->mishaps >= move->is_mishap; who++) {
            struct request_world next;
            memcpy(&next, w, sizeof next);
            next.mishaps = (uint8_t)(next.mishaps - move->is_mishap);
            if (move->play(&next, who))
                explore(&next);
        }
    }
}

int main(int argc, char **argv)
{
    uint64_t mishaps = 0;
    struct st_str word = st_str_of(argc == 2 ? argv[1] : "");
    if (!st_take_digits(&word, MISHAPS_MAX, &mishaps) || mishaps == 0) {
        (void)fputs("usage: requests MISHAPS\n", stderr);
        return 2;
    }

    static struct request_world start = {.stage = STRATA_STAGE_READY};
    start.mishaps = (uint8_t)mishaps;
    search.seen = calloc(SLOTS, sizeof *search.seen);
    ST_ASSERT(search.seen != NULL);
    explore(&start);
    free(search.seen);

    for (enum land_step step = LAND_SEND_BACK; step < LAND_FINISH; step++)
        require((search.steps_played >> step & 1) != 0, "each step of a pull request is played");
    require(search.has_landed, "a task can land");
    printf("%zu states, no fault\n", search.count);
    return 0;
}
