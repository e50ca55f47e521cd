/*
 * night.h - a simulator of one night of `strata run`. docs/internals/checkers.md says what it plays
 * and asserts.
 *
 * The decisions are the real ones: runner/scheduler/leader.h, runner/scheduler/attempt_verdict.h, runner/merge_queue/land_queue.h and
 * runner/merge_queue/land_steps.h. Tasks move by the real table in engine/causal/stage.h. All else is a model:
 *
 *   night_git.c        commits as sets of changes, the target, and the trees with their entries
 *   night_workspace.c  tasks, claims, the queue, cases, and the usage limit
 *   night_race.c       tasks that change one file, and their turns
 *   night_leader.c     the thin code around the leader, and the kill of a run
 *   night_job.c        the thin code around the verdict, and the agents
 *   night_lander.c     the thin code around landing, and the check
 *   night_checks.c     checks that are repeated, and checks ahead
 *   night_person.c     what a person does meanwhile
 *
 * All that can happen is a *play*: one row in the table of one of the last five files. A play is either a
 * *step*, which a process takes by itself, or a *mishap*, of which a night has a limited number. No play
 * chooses anything, so a list of moves repeats a night. night_search.c tries all orders of moves, and
 * night_seeds.c draws them.
 *
 * To add an event, add a row. Keep what it needs in `struct night`, without pointers. To add an
 * invariant, call night_require() where it could break, or in night_morning.c.
 */
#ifndef ST_SIM_NIGHT_H
#define ST_SIM_NIGHT_H

#include "engine/causal/stage.h"
#include "runner/merge_queue/land_queue.h"
#include "runner/merge_queue/land_retries.h"
#include "runner/merge_queue/land_speculative.h"
#include "runner/scheduler/leader.h"

/* Tasks and the person's commits share the 64 bits of a set of changes. */
#define NIGHT_TASKS_MAX          32
#define NIGHT_PERSON_COMMITS_MAX 32
#define NIGHT_JOBS_MAX           8
/* Events of the lander that the leader has not read. Then the lander blocks, as on a pipe. */
#define NIGHT_PIPE_MAX 8
/* Checks ahead that the lander knows of, and the passes that it remembers. */
#define NIGHT_AHEAD_MAX 8
/* Longer than a quick failure, a probe, and each pause of the leader and the lander. */
#define NIGHT_LONG_MS 120000

#define NIGHT_COUNT(array) (sizeof(array) / sizeof((array)[0]))

/* Tasks and jobs count from 0 here. */
struct night_plan {
    unsigned tasks, jobs;
    unsigned attempts;                  /* of each task */
    unsigned mishaps;                   /* at most */
    unsigned check_jobs, check_retries; /* no jobs: night_checks.c plays nothing */
    uint8_t after[NIGHT_TASKS_MAX];     /* 1 + the earlier task that this one depends on; 0: none */
    uint32_t releasers;   /* a bit for each task whose agent always releases it at once */
    uint32_t racers;      /* and for each task that changes the one file that many do */
    bool steps_take_time; /* otherwise, time passes only in mishaps, or if no step is possible */
};

/* --- Git -------------------------------------------------------------------------------------- */

struct night_commit {
    uint64_t changes; /* a bit for each task, and for each commit of the person */
    uint64_t flaws;   /* those of them that fail the check */
};

enum night_work { WORK_IS_ABSENT, WORK_IS_SOUND, WORK_IS_FLAWED };

/* In the order in which they are removed. The lock is made first. */
enum night_tree_part { TREE_DIRECTORY = 1, TREE_ENTRY = 2, TREE_LOCK = 4 };

struct night_tree {
    uint8_t parts;
    uint8_t work;   /* enum night_work: what its branch has */
    bool is_locked; /* by a process that lives */
};

struct night_git {
    struct night_commit target;
    uint32_t merged_by_hand; /* a bit for each task that a person or its agent has merged */
    uint8_t person_commits;
    bool has_edits; /* of the person, in the way of each move */
};

/* --- the workspace ---------------------------------------------------------------------------- */

struct night_task {
    struct night_commit base, result; /* the lander's record */
    uint8_t recorded_token;           /* of the hand-in that it was made from; 0: there is none */
    uint8_t token;                    /* counts the hand-ins */
    uint8_t work;                     /* enum night_work: what was handed in last */
    uint8_t stage;                    /* enum strata_stage */
    uint8_t claimant;                 /* 1 + its job; 0: none */
    uint8_t attempts;                 /* used */
    struct night_tree tree;
    uint32_t racers_seen; /* of a racer: the others whose work its tree has */
    uint8_t races_lost;
    bool has_unseen_bypass; /* its agent has moved the target; the watch beside the tree knows */
    bool has_bypass_case;
};

struct night_workspace {
    uint64_t limit_ends_ms, waits_since_ms;
    uint8_t queue[NIGHT_TASKS_MAX]; /* the tasks that are handed in, the oldest first */
    uint8_t queue_count;
    bool has_landing_case, has_stop_case;
};

/* --- processes -------------------------------------------------------------------------------- */

enum night_job_phase {
    JOB_IS_GONE,
    JOB_IS_IDLE,
    JOB_TAKES,
    JOB_LOCKS_TREE,
    JOB_MAKES_TREE,
    JOB_RUNS_AGENT,
    JOB_ASKS, /* a question of the verdict */
    JOB_GIVES_BACK,
    JOB_LEAVES,
};

struct night_job {
    struct verdict verdict;
    enum night_job_phase phase;
    enum verdict_order_kind question;
    enum work_stop stop;
    uint8_t task;
    uint8_t named; /* 1 + the task that it is to take; 0: any */
    bool is_choosy;

    /* What the leader has not heard yet, in this order. */
    bool has_begun, has_ended, has_died;
};

enum night_lander_phase { LANDER_IS_GONE, LANDER_LOOKS, LANDER_ATTEMPTS, LANDER_RESTS };

struct night_attempt {
    struct land_steps steps;
    struct night_commit base, result;
    uint8_t task, token;
    bool has_passed; /* a commit with the task's work; the model's own knowledge */
    bool has_told, has_lost_race;
};

struct night_lander {
    struct land_queue queue; /* its asides are in `struct night` */
    struct night_attempt attempt;
    enum night_lander_phase phase;
    uint64_t wakes_ms;
    bool shows_task;          /* to st_lander_get() */
    uint32_t leading, lapsed; /* the tasks with precedence, and the lapses that it has not read */

    /* What the leader has not heard yet, in this order. */
    struct night_news {
        uint8_t kind; /* enum landing_event_kind */
        uint8_t task; /* from 1; 0: none */
        bool has_conflict;
    } pipe[NIGHT_PIPE_MAX];
    uint8_t pipe_count;
    bool has_died;
};

struct night_checks {
    struct night_ahead {
        struct night_commit base, result;
        uint8_t task, token;
        uint8_t state; /* enum land_ahead_state */
    } ahead[NIGHT_AHEAD_MAX];
    size_t count;
    struct night_commit passed[NIGHT_AHEAD_MAX]; /* the newest first; they outlive the lander */
    struct land_repeats repeats;                 /* of the lander's own check */
};

struct night_leader {
    uint64_t wakes_ms;
    enum leader_order_kind question; /* the open order that leads on */
    uint8_t listed;                  /* of LEADER_LIST_TREES: so many trees were looked at */
    uint8_t removes;                 /* 1 + the task whose tree it is removing; 0: none */
    bool saw_halt;                   /* its last look found the queue halted */
    bool has_news;                   /* a record has come since its last outlook */
};

struct night {
    const struct night_plan *plan;
    uint64_t now_ms; /* on all clocks */
    unsigned mishaps;
    bool check_is_down; /* it cannot run, until the person asks for a new try */
    struct night_git git;
    struct night_workspace workspace;
    struct night_leader leader;
    struct night_lander lander;

    /* Of these, only what the plan needs is copied and hashed. */
    struct night_task tasks[NIGHT_TASKS_MAX];
    struct night_job jobs[NIGHT_JOBS_MAX];
    uint64_t leader_state[128]; /* a struct leader */
    struct land_aside asides[NIGHT_TASKS_MAX];
    struct night_checks checks;
};

/* --- night.c: plays and moves ----------------------------------------------------------------- */

enum night_subject { NIGHT_ONCE, NIGHT_EACH_JOB, NIGHT_EACH_TASK };

/* `who` is the job or the task, or else 0. */
struct night_play {
    const char *name;
    enum night_subject subject;
    bool (*is_possible)(const struct night *n, unsigned who);
    void (*play)(struct night *n, unsigned who);
    /* Of a step; may be NULL. True: no step of another process can notice it, or change what it does. */
    bool (*is_private)(const struct night *n, unsigned who);
};

/* Each table ends with a row without a name. */
extern const struct night_play night_leader_steps[], night_job_steps[], night_lander_steps[];
extern const struct night_play night_leader_mishaps[], night_job_mishaps[], night_lander_mishaps[],
    night_person_mishaps[];
extern const struct night_play night_check_steps[], night_check_mishaps[];

struct night_move {
    const struct night_play *play;
    unsigned who;
    bool is_mishap;
};

#define NIGHT_MOVES_MAX 256

struct night_moves {
    size_t count;
    struct night_move list[NIGHT_MOVES_MAX];
};

/* The plan is borrowed. */
void night_begin(struct night *n, const struct night_plan *plan);
bool night_is_over(const struct night *n);
/* Both add to the list. A night that is not over always has a step, if only the passing of time. */
void night_add_steps(const struct night *n, struct night_moves *moves);
void night_add_mishaps(const struct night *n, struct night_moves *moves);
/* `depth` moves have led to `n`. After a fault, they are played again and printed. */
void night_play(struct night *n, struct night_move move, size_t depth);
void night_copy(struct night *to, const struct night *from);
uint64_t night_hash(const struct night *n);

/* A longer night counts as endless. */
#define NIGHT_DEPTH_MAX 100000

/* Says how to repeat this night; it is printed with a fault. The text is borrowed. */
void night_name(const char *text);
/* Adds to the line of the current move, if that is printed. */
void night_say(const char *format, ...) __attribute__((format(printf, 1, 2)));
/* Unless it holds, prints the last moves and the promise, and exits with 1. */
void night_require(bool holds, const char *promise);

/* --- night_git.c ------------------------------------------------------------------------------ */

bool night_commit_is(struct night_commit a, struct night_commit b);
bool night_commit_has_task(struct night_commit commit, unsigned task);
bool night_commit_passes(struct night_commit commit);
struct night_commit night_commit_with_work(struct night_commit base, unsigned task,
                                           enum night_work work);
bool night_target_contains(const struct night *n, struct night_commit commit);
bool night_target_has_task(const struct night *n, unsigned task);
void night_merge_by_hand(struct night *n, unsigned task, enum night_work work);
void night_person_commit(struct night *n, bool is_flawed);

/* False: another process has the lock. */
bool night_tree_lock(struct night_tree *tree);
void night_tree_unlock(struct night_tree *tree);
/* One step of a removal, under the lock. Returns whether that was the last, which unlocks. */
bool night_tree_remove_part(struct night_tree *tree);

/* --- night_workspace.c ------------------------------------------------------------------------ */

/* Lets the leader and the lander know of a new record. */
void night_record(struct night *n);
void night_task_move(struct night *n, unsigned task, enum strata_stage to, enum st_mover by);
void night_task_hand_in(struct night *n, unsigned task);
/* Returns whether the task has attempts left, and is ready again. */
bool night_task_use_attempt(struct night *n, unsigned task, enum st_mover by);
void night_task_open_bypass(struct night *n, unsigned task);
/* What a killed job has left unseen is found when its tree is entered or removed. */
void night_task_read_watch(struct night *n, unsigned task);
bool night_task_is_finished(const struct night *n, unsigned task);
unsigned night_count_tasks(const struct night *n, enum strata_stage stage);

/* --- night_race.c ----------------------------------------------------------------------------- */

/* A job brings the target into the task's tree, and its agent resolves the conflict. */
void night_race_catch_up(struct night *n, unsigned task);
bool night_race_conflicts(const struct night *n, unsigned task, struct night_commit base);
/* Sends the task back after a conflict. Returns whether it has only lost a race. */
bool night_race_send_back(struct night *n, unsigned task);
bool night_has_precedence(const struct night *n, unsigned task);
void night_set_precedence(struct night *n, unsigned task, bool has_it);
/* The leader's message, which the lander reads at its next look. */
void night_race_lapse(struct night *n, unsigned task);
void night_race_read_lapses(struct night *n);
bool night_is_held_back(const struct night *n, unsigned task);

/* --- night_checks.c --------------------------------------------------------------------------- */

bool night_has_passed_ahead(const struct night *n, struct night_commit commit);
bool night_lander_awaits_check(const struct night *n);
/* Ends one run of the lander's check. Unless it is repeated, the attempt gets the verdict. */
void night_check_end_run(struct night *n, enum land_verdict verdict, enum land_upset upset);
/* With the lander's turn. */
void night_checks_end(struct night *n);

/* --- the processes ---------------------------------------------------------------------------- */

void night_leader_start(struct night *n);
const struct leader *night_leader_state(const struct night *n);
void night_lander_start(struct night *n);
/* Both end a process as a kill does, and tell no leader. */
void night_lander_end(struct night *n);
void night_job_end(struct night *n, unsigned job);

/* --- night_morning.c, night_search.c, night_seeds.c ------------------------------------------- */

/* Asserts what must hold when the run has exited. */
void night_check_morning(const struct night *n);
/* Plays every night of the plan. Returns the number of states. */
size_t night_search(const struct night_plan *plan);
/* Plays one large night. Returns the number of its moves. */
size_t night_from_seed(uint64_t seed);

#endif
