/*
 * cluster_load.c - the clients of cluster.py, in the workspace of the current directory.
 *
 *   cluster_load put|lock|claim PROCESSES COUNT
 *
 * `lock` takes and releases a lock in turns; each of the two is one command of the ledger. `claim` also
 * reads the task before and after its command.
 *
 * Each process keeps one connection, and does its share of COUNT. Prints the rate per second and the
 * median in milliseconds.
 */
#include "api/handle/handle.h"
#include "engine/strong/ledger/etcd_client.h"

#include <stdio.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/wait.h>
#include <unistd.h>

#define PUT_SIZE 256 /* about that of a claim's entry */

#define TERM_MS 3600000

struct job {
    char task[STRATA_TASK_SIZE];
    uint64_t token;
    int64_t start_ns, end_ns;
};

static void require(bool good, const char *why)
{
    if (good)
        return;
    fprintf(stderr, "cluster_load: %s\n", why);
    exit(1);
}

static strata *open_workspace(void)
{
    char agent[32];
    strata *s;
    strata_error error;
    snprintf(agent, sizeof agent, "agent-%d", (int)getpid());
    strata_options options = {.size = sizeof options, .agent = agent};
    require(strata_open(".", &options, &s, &error) == STRATA_OK, error.message);
    return s;
}

static void put(struct st_etcd_client *c)
{
    static const char value[PUT_SIZE];
    char key[64];
    snprintf(key, sizeof key, "bench/%lld", (long long)st_clock_ns(ST_CLOCK_AWAKE));
    st_http_add(st_etcd_body(c), "{'key':%k,'value':%v}", key,
                (struct st_str){value, sizeof value});
    require(st_etcd_post(c, "/v3/kv/put", 0, st_etcd_now_ms() + 10000) == ST_ETCD_ANSWERED, c->why);
}

static int lock_or_release(strata *s)
{
    static strata_lock lock;
    static bool held;
    held = !held;
    return held ? strata_lock_acquire(s, s->agent, TERM_MS, 0, 0, &lock)
                : strata_lock_release(s, s->agent, lock.token);
}

/* Returns when all processes have closed their writing end of the pipe. */
static void meet(const int ends[2])
{
    require(close(ends[1]) == 0 && read(ends[0], &(char){0}, 1) == 0, "cannot wait for the others");
}

/* The first job opens files and connections, and does not count. */
static void work(const char *kind, struct job *jobs, size_t count, int ready, int go,
                 const int timed[2])
{
    strata *s = open_workspace();
    struct st_etcd_client client;
    st_etcd_client_open(&client, s->log.alloc, s->log.dir);
    for (size_t i = 0; i < count; i++) {
        strata_task_taken taken = {.token = 0};
        jobs[i].start_ns = st_clock_ns(ST_CLOCK_AWAKE);
        int code = STRATA_OK;
        if (strcmp(kind, "put") == 0)
            put(&client);
        else if (strcmp(kind, "lock") == 0)
            code = lock_or_release(s);
        else
            code = strata_task_claim(s, jobs[i].task, TERM_MS, 0, &taken);
        require(code == STRATA_OK, strata_last_error(s)->message);
        jobs[i].end_ns = st_clock_ns(ST_CLOCK_AWAKE);
        jobs[i].token = taken.token;
        if (i == 0)
            require(close(ready) == 0 && read(go, &(char){0}, 1) == 0, "no start");
    }
    /* The service looks at each held claim every second, which would slow the later rounds. */
    meet(timed);
    for (size_t i = 0; i < count && jobs[i].token != 0; i++)
        require(strata_task_release(s, jobs[i].task, jobs[i].token) == STRATA_OK, "no release");
    _exit(0);
}

static void add_tasks(struct job *jobs, size_t count)
{
    strata *s = open_workspace();
    strata_task_new task = {.size = sizeof task, .title = "a task"};
    bool existed;
    for (size_t i = 0; i < count; i++)
        if (strata_task_add(s, &task, i + 1 < count ? STRATA_NO_FLUSH : 0, jobs[i].task,
                            &existed) != STRATA_OK)
            require(false, strata_last_error(s)->message);
    strata_close(s);
}

static int by_duration(const void *x, const void *y)
{
    const struct job *a = x, *b = y;
    int64_t difference = (a->end_ns - a->start_ns) - (b->end_ns - b->start_ns);
    return (difference > 0) - (difference < 0);
}

static void report(struct job *jobs, size_t count, int64_t start_ns)
{
    size_t n = 0;
    int64_t end_ns = 0;
    for (size_t i = 0; i < count; i++) {
        end_ns = jobs[i].end_ns > end_ns ? jobs[i].end_ns : end_ns;
        if (jobs[i].start_ns >= start_ns)
            jobs[n++] = jobs[i];
    }
    qsort(jobs, n, sizeof *jobs, by_duration);
    const struct job *median = &jobs[n / 2];
    printf("%f %f\n", (double)n * 1e9 / (double)(end_ns - start_ns),
           (double)(median->end_ns - median->start_ns) / 1e6);
}

int main(int argc, char **argv)
{
    require(argc == 4, "usage: cluster_load put|lock|claim PROCESSES COUNT");
    bool claims = strcmp(argv[1], "claim") == 0;
    size_t processes = strtoul(argv[2], NULL, 10),
           each = strtoul(argv[3], NULL, 10) / processes + 1;
    struct job *jobs = mmap(NULL, processes * each * sizeof *jobs, PROT_READ | PROT_WRITE,
                            MAP_SHARED | MAP_ANONYMOUS, -1, 0);
    int ready[2], go[2], timed[2], status;
    require(jobs != MAP_FAILED && pipe(ready) == 0 && pipe(go) == 0 && pipe(timed) == 0,
            "cannot prepare");
    if (claims)
        add_tasks(jobs, processes * each);
    for (size_t i = 0; i < processes; i++)
        if (fork() == 0 && close(go[1]) == 0)
            work(argv[1], jobs + i * each, each, ready[1], go[0], timed);
    close(timed[1]);
    meet(ready);
    st_sleep_ms(300); /* the other machines receive the tasks */
    int64_t start_ns = st_clock_ns(ST_CLOCK_AWAKE);
    close(go[1]);
    for (size_t i = 0; i < processes; i++)
        require(wait(&status) > 0 && status == 0, "a process failed");
    report(jobs, processes * each, start_ns);
    return 0;
}
