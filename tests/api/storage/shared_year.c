/*
 * shared_year.c - a year of a shared folder on a simulated clock, with the real library, real files and real Git.
 *
 *   shared_year [WORKDAYS [SYNCS_A_DAY [DIRECTORY]]]
 *   shared_year keep KEPT_DAYS DAYS
 *
 * Two agents work on the replicas a and b, and a's state file is rewritten every five minutes. The replica c
 * syncs once a week, and is away for four months. All have the rule for archiving that `strata share` sets.
 *
 * The clock always covers a year, but the agents work only on WORKDAYS of its days (30), and the others are skipped.
 * With much fewer, the fixed size of an empty state would distort the ratios.
 * 365 gives the whole year, with 105,120 rewrites. A replica syncs SYNCS_A_DAY times (2), which is less often than
 * its service would. DIRECTORY gets a copy of all that is left at the end.
 *
 * Each save also goes to the plain folder `model`, which shows what the replicas must have in the end. And it
 * becomes a commit of `plain.git`, whose packs are the yardstick for sizes.
 *
 * The bytes of all pushes are counted. Strata collects the garbage of the clone a, where Git follows the simulated clock.
 *
 * With `keep`, the agents work on DAYS days in a row. They also redraw a picture each hour, and replace a JSON file
 * each day. The replicas drop the versions that are older than KEPT_DAYS, so the sizes must stop growing.
 * `keep 30 365` is the whole year. A run that keeps less has smaller files, and rewrites the state file only once an hour.
 */
#include "support/lib_world.h"

#include "api/internal/front_sharing.h"
#include "api/internal/front_storage.h"
#include "base/os/file_io.h"
#include "base/util/alloc.h"
#include "base/util/text_scan.h"

#include <inttypes.h>
#include <sqlite3.h>
#include <stdlib.h>
#include <sys/param.h>
#include <time.h>
#include <unistd.h>

#define YEAR_DAYS 365
#define DAY_MS    (24ull * 3600 * 1000)
#define TICKS     288 /* of five minutes, in a day */
#define HOUR      12  /* ticks */
/* The days on which c is away. */
#define AWAY_FROM  210
#define AWAY_UNTIL 332

#define STATE_FILE   "state/poller.json"
#define MEMORY_LINES 40 /* of each agent */
#define JOBS         20

struct replica {
    const char *name;
    strata *s;
};

static struct replica a = {"a", NULL}, b = {"b", NULL}, c = {"c", NULL};
static unsigned workdays = 30, syncs_a_day = 2;
static unsigned kept_days; /* 0: all versions stay */
static unsigned picture_size = 50000, json_size = 1000000, rewrite_ticks = 1;
static const char *keep;
static uint64_t seed = 76, serial, save_count, rewrite_count, archive_count, row_count;
static uint64_t uploaded_size, objects_size_max;
static FILE *plain; /* the input of `git fast-import` */

int __real_sqlite3_step(sqlite3_stmt *s);
int __wrap_sqlite3_step(sqlite3_stmt *s);

int __wrap_sqlite3_step(sqlite3_stmt *s)
{
    row_count++;
    return __real_sqlite3_step(s);
}

/* --- texts ------------------------------------------------------------------------------------ */

/* Lent until some calls later. */
__attribute__((format(printf, 1, 2))) static const char *text_of(const char *format, ...)
{
    static char slots[16][1024];
    static unsigned next;
    char *out = slots[next++ % 16];
    va_list args;
    va_start(args, format);
    vsnprintf(out, sizeof slots[0], format, args);
    va_end(args);
    return out;
}

static unsigned below(unsigned limit)
{
    return (unsigned)(world_random(&seed) % limit);
}

/* Of 4,096 words, a few are frequent and most are rare. So gzip shrinks this about as much as prose. */
static const char *words(unsigned count)
{
    static const char *const syllables[] = {"the", "re", "on",  "ing", "ta",  "sk", "mer",  "ge",
                                            "pu",  "sh", "che", "ck",  "ver", "al", "tion", "de"};
    const char *text = "";
    while (count-- > 0) {
        unsigned rank = below(2u << below(12));
        text = text_of("%s%s%s%s%s%s", text, syllables[rank % 16], syllables[rank / 16 % 16],
                       rank >= 256 ? syllables[rank / 256] : "", count % 9 == 4 ? "," : "",
                       count > 0 ? " " : "");
    }
    return text;
}

static const char *now_text(const char *format)
{
    char text[32];
    time_t seconds = (time_t)(world_fixed_ms / 1000);
    strftime(text, sizeof text, format, gmtime(&seconds));
    return text_of("%s", text);
}

#define TIME_STAMP "%Y-%m-%dT%H:%M:%SZ"
#define WEEK       "%G-W%V"

/* --- saving ----------------------------------------------------------------------------------- */

static const char *path_in(const char *folder, const char *path)
{
    return world_path(text_of("%s/%s", folder, path));
}

/* The text takes the place of the line that begins with `start`, or else is appended. NULL: of all lines. */
static void write_into(const char *folder, const char *path, const char *start, const char *text)
{
    char *old = start != NULL ? st_file_read(path_in(folder, path), SIZE_MAX, NULL) : NULL;
    FILE *file = fopen(path_in(folder, path), "w");
    assert_non_null(file);

    bool is_written = false;
    for (char *rest = old, *line; (line = strsep(&rest, "\n")) != NULL && rest != NULL;) {
        bool is_meant = strncmp(line, start, strlen(start)) == 0;
        fprintf(file, "%s\n", is_meant ? text : line);
        is_written |= is_meant;
    }
    if (!is_written)
        fprintf(file, "%s\n", text);
    assert_int_equal(fclose(file), 0);
    free(old);
}

static void commit_plainly(const struct replica *r, const char *path)
{
    size_t size = 0;
    char *text = st_file_read(path_in(r->name, path), SIZE_MAX, &size);
    fprintf(plain, "commit refs/heads/main\ncommitter %s <%s@example.com> %" PRIu64 " +0000\n",
            r->name, r->name, world_fixed_ms / 1000);
    fputs("data 5\nsave\n", plain);
    if (text == NULL)
        fprintf(plain, "D %s\n", path);
    else
        fprintf(plain, "M 644 inline %s\ndata %zu\n%s\n", path, size, text);
    free(text);
}

static void record(struct replica *r, const char *path)
{
    if (kept_days == 0)
        commit_plainly(r, path);
    ok(r->s, strata_files_update(r->s, STRATA_FILES_EDITS, NULL)); /* sync_now() does the rest */
    save_count++;
    world_fixed_ms += 1000;
}

static void save(struct replica *r, const char *path, const char *start, const char *text)
{
    write_into(r->name, path, start, text);
    write_into("model", path, start, text);
    record(r, path);
}

static void append(struct replica *r, const char *path, const char *text)
{
    save(r, path, text, text); /* no line begins with it, because no text is added twice */
}

static void append_lines(struct replica *r, const char *path, const char *prefix, unsigned count)
{
    ST_AUTO(st_buf_release) struct st_buf file = st_buf_new(), text = st_buf_new();
    st_buf_add_text(&file, path);
    for (unsigned i = 0; i < count; i++)
        st_buf_printf(&text, "%s%s %u: %s", i > 0 ? "\n" : "", prefix, i, words(6 + below(12)));
    append(r, file.p, text.p);
}

/* --- what the agents do ----------------------------------------------------------------------- */

static const char *state_text(uint64_t run)
{
    return text_of("{\n  \"name\": \"poller\",\n  \"lastCheck\": \"%s\",\n  \"runs\": %" PRIu64
                   ",\n  \"status\": \"%s\",\n  \"interval\": 300,\n  \"source\": \"inbox\"\n}",
                   now_text(TIME_STAMP), run, run % 16 == 0 ? "busy" : "idle");
}

/* Returns the rows that it has read and written. */
static uint64_t rewrite_state(void)
{
    uint64_t before = row_count;
    save(&a, STATE_FILE, NULL, state_text(++rewrite_count));
    return row_count - before;
}

static void log_event(struct replica *r)
{
    const char *event = words(8);
    append(r, text_of("logs/%s-%s.jsonl", r->name, now_text(WEEK)),
           text_of("{\"id\":%" PRIu64 ",\"at\":\"%s\",\"event\":\"%s\"}", ++serial,
                   now_text(TIME_STAMP), event));
}

static void beat(struct replica *r)
{
    const char *status = words(5);
    save(r, text_of("HEARTBEAT-%s.md", r->name), "Last check",
         text_of("Last check %s: %s", now_text(TIME_STAMP), status));
}

/* Both agents write into one note a week. */
static void take_note(struct replica *r)
{
    char path[32];
    snprintf(path, sizeof path, "memory/%s.md", now_text(WEEK));
    if (access(path_in(r->name, path), F_OK) != 0)
        save(r, path, "# ", text_of("# %s", now_text(WEEK)));

    const char *note = words(15 + below(25));
    append(r, path, text_of("- note %" PRIu64 " of %s: %s", ++serial, r->name, note));
}

static void reword(struct replica *r, const char *path, const char *prefix, unsigned line_count)
{
    char file[64], start[32];
    snprintf(file, sizeof file, "%s", path);
    snprintf(start, sizeof start, "%s %u:", prefix, below(line_count));
    save(r, file, start, text_of("%s %s", start, words(6 + below(12))));
}

static void update_job(struct replica *r)
{
    char start[32];
    snprintf(start, sizeof start, "  \"job-%u\":", below(JOBS));
    const char *result = words(6);
    save(r, text_of("state/jobs-%s.json", r->name), start, text_of("%s \"%s\",", start, result));
}

/* A draft is deleted on the next workday. */
static void write_report(struct replica *r, unsigned workday)
{
    char prefix[32];
    snprintf(prefix, sizeof prefix, "- day %u, point", workday);
    append_lines(r, text_of("reports/%s-%s.md", r->name, now_text("%Y-%m")), prefix, 5 + below(15));
    if (workday % 16 == 0)
        append_lines(r, text_of("reports/draft-%s-%u.md", r->name, workday), prefix, 15);
    if (workday % 16 != 1)
        return;

    const char *path = text_of("reports/draft-%s-%u.md", r->name, workday - 1);
    assert_int_equal(unlink(path_in(r->name, path)), 0);
    assert_int_equal(unlink(path_in("model", path)), 0);
    record(r, path);
}

/* Like a compressed picture, it has nothing in common with its last version. */
static void redraw_picture(struct replica *r)
{
    FILE *file = fopen(path_in(r->name, "reports/chart.png"), "w");
    assert_non_null(file);
    fputc('\0', file);
    for (unsigned i = 1; i < picture_size; i++)
        fputc((int)below(256), file);
    assert_int_equal(fclose(file), 0);
    record(r, "reports/chart.png");
}

static void replace_json(struct replica *r)
{
    ST_AUTO(st_buf_release) struct st_buf text = st_buf_new();
    st_buf_add_text(&text, "{\n");
    while (text.n < json_size)
        st_buf_printf(&text, "  \"item-%" PRIu64 "\": \"%s\",\n", ++serial, words(12));
    st_buf_add_text(&text, "  \"version\": 1\n}");
    save(r, "state/feed.json", NULL, text.p);
}

static void work(struct replica *r, unsigned workday, unsigned tick)
{
    if (tick % HOUR == 0)
        log_event(r);
    if (tick % (2 * HOUR) == 1)
        beat(r);
    if (tick % (3 * HOUR) == 2)
        take_note(r);
    if (tick % (4 * HOUR) == 3)
        update_job(r);
    if (tick % (12 * HOUR) == 4)
        reword(r, "MEMORY.md", r == &a ? "- a" : "- b", MEMORY_LINES);
    if (tick == 9 * HOUR)
        reword(r, text_of("skills/%s.sh", r->name), "echo", 30);
    if (tick == 17 * HOUR)
        write_report(r, workday);
}

static void create_own_files(struct replica *r)
{
    ST_AUTO(st_buf_release) struct st_buf jobs = st_buf_new();
    st_buf_add_text(&jobs, "{\n");
    for (unsigned i = 0; i < JOBS; i++)
        st_buf_printf(&jobs, "  \"job-%u\": \"new\",\n", i);
    st_buf_add_text(&jobs, "  \"version\": 1\n}");
    save(r, text_of("state/jobs-%s.json", r->name), NULL, jobs.p);
    append_lines(r, text_of("skills/%s.sh", r->name), "echo", 30);
    append_lines(r, text_of("HEARTBEAT-%s.md", r->name), "- check", 8);
}

/* --- the replicas ----------------------------------------------------------------------------- */

static void sync_now(struct replica *r)
{
    strata_sync_result result;
    strata_sync_options options = {
        .size = sizeof options, .dir = world_path(r->name), .remote = "origin", .agreed = true};
    ok(r->s, strata_sync(r->s, &options, &result));
    ok(r->s, strata_files_update(r->s, 0, NULL));
    while (strata_next_notice(r->s) != NULL)
        continue;
}

static uint64_t bytes_in(const char *folder, const char *path)
{
    return st_tree_measure(path_in(folder, path), 8).size;
}

/* The simulated clock is ahead, so the files with a real time are those that Git has just written. */
static void date_new_objects(void)
{
    world_run("find a/.git/objects -type f ! -newermt '1 minute' -exec touch -d @%" PRIu64 " {} +",
              world_fixed_ms / 1000);
}

static void count_git_costs(void)
{
    uploaded_size += bytes_in("pushes", "");
    world_run(": >pushes/bytes");
    objects_size_max = MAX(objects_size_max, bytes_in("a", ".git/objects"));
}

static void sync_with_maintenance(void)
{
    date_new_objects();
    world_run("touch -d '2 hours ago' a/.git/strata/sync/maintained");
    setenv("GIT_TEST_DATE_NOW", text_of("%" PRIu64, world_fixed_ms / 1000), 1);
    sync_now(&a);
    world_run("while [ -e a/.git/gc.pid ]; do sleep 1; done");
    date_new_objects();
    count_git_costs();
}

static void sync_all(void)
{
    for (int round = 0; round < 3; round++) {
        sync_now(&a);
        sync_now(&b);
        sync_now(&c);
    }
}

static void make_folders(const char *name)
{
    world_run("mkdir -p %s && cd %s && mkdir -p logs memory reports skills state", name, name);
}

static void join(struct replica *r)
{
    world_run("git init -q --template= %s && git -C %s remote add origin \"$PWD/hub.git\"", r->name,
              r->name);
    world_run("git -C %s config remote.origin.receivepack \"tee -a '$PWD/pushes/bytes' | git "
              "receive-pack\"",
              r->name);
    make_folders(r->name);
    world_init(r->name);
    r->s = world_open(r->name, r->name);
    sync_now(r);
    ok(r->s, st_archive_default_add(r->s));
    if (kept_days > 0) {
        const strata_archive_rule rule = {.on = true, .older_than_ms = kept_days * DAY_MS};
        ok(r->s, st_archive_rule_set(r->s, &rule, true));
    }
    ok(r->s, st_track_whole(r->s, path_in(r->name, "")));
}

static void drop_versions(struct replica *r)
{
    strata_archive_options options = {.size = sizeof options};
    ok(r->s,
       st_archive_run(r->s, &options, &(struct st_dropped_versions){0}, &(strata_archived){0}));
}

static void archive_if_due(struct replica *r)
{
    strata_archive_options due;
    if (!strata_archive_due(r->s, &due))
        return;

    struct st_dropped_versions versions = {0};
    ok(r->s, st_archive_run(r->s, &due, kept_days > 0 ? &versions : NULL, &(strata_archived){0}));
    archive_count += r == &a;
}

static void restart_machines(void)
{
    struct replica *const all[] = {&a, &b, &c};
    world_boot++;
    for (size_t i = 0; i < 3; i++) {
        strata_close(all[i]->s);
        all[i]->s = world_open(all[i]->name, all[i]->name);
    }

    /* Their services start with them. */
    sync_now(&a);
    sync_now(&b);
}

/* --- the year --------------------------------------------------------------------------------- */

/* A version of the state file, from the time when c was away. */
static struct {
    uint64_t time_ms;
    char text[256];
} missed;

/* Returns the rows of an average rewrite of the state file. */
static uint64_t pass_workday(unsigned workday, uint64_t start_ms)
{
    uint64_t rows = 0;
    for (unsigned tick = 0; tick < TICKS; tick++) {
        world_fixed_ms = start_ms + tick * (DAY_MS / TICKS);
        if (tick % rewrite_ticks == 0)
            rows += rewrite_state();
        if (kept_days > 0 && tick % HOUR == 5)
            redraw_picture(&a);
        if (kept_days > 0 && tick == 6 * HOUR)
            replace_json(&b);
        work(&a, workday, tick);
        work(&b, workday, tick);
        if ((tick + 1) % (TICKS / syncs_a_day) == 0) {
            sync_now(&a);
            sync_now(&b);
        }
    }

    /* Each save of follow() takes a second, and the clock must not go back at midnight. */
    world_fixed_ms = start_ms + DAY_MS - 10000;
    archive_if_due(&a);
    archive_if_due(&b);
    sync_with_maintenance();
    return rows / TICKS;
}

static void follow(unsigned day)
{
    static unsigned next_sync_day;
    static bool has_left;
    bool is_away = day >= AWAY_FROM && day < AWAY_UNTIL;
    if (!is_away && day >= next_sync_day) {
        sync_now(&c);
        archive_if_due(&c);
        next_sync_day = day + (kept_days > 0 ? MIN(kept_days, 7) : 7);
    }
    if (!is_away || has_left)
        return;

    /* These saves wait for four months, while the others go on changing both files. */
    has_left = true;
    append(&c, "MEMORY.md", "- c 0: written just before the lid was closed");
    append(&c, "HEARTBEAT-a.md", "- check 8: and that one too");

    missed.time_ms = world_fixed_ms + 500;
    snprintf(missed.text, sizeof missed.text, "%s\n", state_text(rewrite_count + 1));
    (void)rewrite_state();
}

static void begin_year(void)
{
    world_run("printf '[gc]\\nauto = 0\\n[core]\\nfsync = none\\n' >gitconfig");
    setenv("GIT_CONFIG_GLOBAL", world_path("gitconfig"), 1);
    setenv("GIT_CONFIG_NOSYSTEM", "1", 1);
    world_run("git init -q --bare --template= hub.git && git init -q --bare --template= plain.git");
    plain = popen(text_of("git -C '%s' fast-import --quiet", world_path("plain.git")), "w");
    assert_non_null(plain);

    make_folders("model");
    world_run("mkdir pushes");
    join(&a);
    world_run("git -C a config gc.auto 6700 && git -C a config gc.autoDetach false");
    if (kept_days > 0 && kept_days < 14) /* a short run would end within Git's grace period */
        world_run("git -C a config gc.pruneExpire %u.days.ago", kept_days);
    append_lines(&a, "MEMORY.md", "- a", MEMORY_LINES);
    for (unsigned i = 0; i < MEMORY_LINES; i++)
        append(&a, "MEMORY.md", text_of("- b %u: nothing yet", i));
    sync_now(&a);
    join(&b);
    join(&c);
    create_own_files(&a);
    create_own_files(&b);
    sync_all();
}

/* --- what must hold --------------------------------------------------------------------------- */

/* The order of concurrent lines is Strata's choice, so the model says only which lines each file has. */
static void check_files(void)
{
    world_run("diff -r -x .git a b && diff -r -x .git a c");
    world_run("for f in a model; do (cd $f && grep -r --exclude=chart.png '' -- * | sort "
              ">../$f.lines); done");
    world_run("diff a.lines model.lines");
}

static int add_line(void *text, const strata_line *line)
{
    st_buf_printf(text, "%.*s\n", (int)line->size, line->text);
    return 0;
}

static void check_missed_version(struct replica *r)
{
    ST_AUTO(st_buf_release) struct st_buf text = st_buf_new();
    ok(r->s,
       strata_file_lines(r->s, path_in(r->name, STATE_FILE), missed.time_ms, add_line, &text));
    assert_string_equal(text.p, missed.text);
}

static void check_largest_history(struct replica *r)
{
    struct st_large_histories all;
    ok(r->s, st_large_histories_get(r->s, ST_LARGE_HISTORY_SIZE_MIN, &all));
    for (size_t i = 0; i < all.count; i++)
        printf("the history of %s: %.2f MB\n", all.list[i].path, (double)all.list[i].size / 1e6);

    if (rewrite_count > 10000)
        assert_true(all.count > 0 && strcmp(all.list[0].path, STATE_FILE) == 0);
}

/* Each replica has one ref. */
static void check_refs(const char *repository)
{
    world_run("git -C %s for-each-ref --format='%%(refname)' | "
              "sed 's/-[0-9]*$//' | sort | uniq -d | tee twice && [ ! -s twice ]",
              repository);
}

static double megabytes(const char *folder, const char *path)
{
    return (double)st_tree_measure(path_in(folder, path), 8).size / 1e6;
}

static double print_state(const char *when, const struct replica *r, double pack)
{
    double state = megabytes(r->name, ".git/strata");
    double index = (double)st_tree_measure(path_in(r->name, ".git/strata"), 0).size / 1e6;
    printf("%s, %s: state %.2f MB (%.2f packs): index %.2f, snapshot with spare %.2f, archives "
           "%.2f, logs %.2f\n",
           when, r->name, state, state / pack, index, megabytes(r->name, ".git/strata/snapshot"),
           megabytes(r->name, ".git/strata/archive"), megabytes(r->name, ".git/strata/log"));
    return state / pack;
}

/* Git's clock is the real one, so it must be told that the unreachable objects are old enough. */
static double print_remote(const char *when, double pack)
{
    double pushed = megabytes("hub.git", "");
    world_run("git -C hub.git -c repack.writeBitmaps=false gc -q --prune=now");
    double remote = megabytes("hub.git", "");
    printf("%s: remote %.2f MB (%.2f packs), and %.2f MB before `git gc`\n", when, remote,
           remote / pack, pushed);
    return remote / pack;
}

/* The yardstick is the packed remote, which has what a new clone needs. */
static bool are_git_costs_within(double uploads_max, double objects_max)
{
    double remote = megabytes("hub.git", "");
    count_git_costs();
    double uploaded = (double)uploaded_size / 1e6, objects = (double)objects_size_max / 1e6;
    printf("uploaded %.2f MB (%.2f remotes); the objects of a took at most %.2f MB (%.2f remotes), "
           "and now %.2f MB\n",
           uploaded, uploaded / remote, objects, objects / remote, megabytes("a", ".git/objects"));
    return uploaded >= remote && uploaded <= uploads_max * remote &&
           objects <= objects_max * remote;
}

static void archive_all(struct replica *r)
{
    strata_archive_options all = {.size = sizeof all};
    ok(r->s, strata_archive(r->s, &all, &(strata_archived){0}));
}

static void check_sizes(void)
{
    /* Without -f, Git would keep the poor deltas of the import, and the yardstick would be too long. */
    assert_int_equal(pclose(plain), 0);
    world_run("git -C plain.git -c repack.writeBitmaps=false repack -qadf --threads=1");
    double pack = megabytes("plain.git", "");
    printf("%" PRIu64 " saves, %" PRIu64 " of the state file; a has archived %" PRIu64
           " times; files %.2f MB, Git's pack %.2f MB\n",
           save_count, rewrite_count, archive_count, megabytes("model", ""), pack);

    double state = print_state("with the rule", &a, pack);
    double remote = print_remote("with the rule", pack);
    bool is_cheap = are_git_costs_within(12, 5);
    archive_all(&a);
    archive_all(&b);
    archive_all(&c);
    sync_all();
    double archived_state = print_state("all archived", &a, pack);
    double state_of_c = print_state("all archived", &c, pack);
    double archived_remote = print_remote("all archived", pack);
    if (keep != NULL)
        world_run("cp -a . '%s'", keep);

    /* With the rule, recent records are both in the logs and in the index, and a run may be overdue. */
    assert_true(state <= 2.5 && archived_state <= 2 && state_of_c <= 2);
    assert_true(remote <= 2 && archived_remote <= 2);
    assert_true(is_cheap);
}

static void test_a_year_costs_what_its_versions_do(void **state)
{
    (void)state;
    uint64_t start_ms = (st_clock_ms(ST_CLOCK_WALL) / DAY_MS + 1) * DAY_MS;
    uint64_t early_rows = 0, last_rows = 0;
    world_fixed_ms = start_ms - DAY_MS / 24;
    begin_year();

    for (unsigned workday = 0; workday < workdays; workday++) {
        unsigned day = workday * YEAR_DAYS / workdays;
        if (day / 61 > world_boot)
            restart_machines();
        last_rows = pass_workday(workday, start_ms + day * DAY_MS);
        early_rows = workday == 1 ? last_rows : early_rows;
        follow(day);
    }
    sync_all();
    printf("a rewrite takes %" PRIu64 " rows on the second workday, and %" PRIu64 " on the last\n",
           early_rows, last_rows);

    check_files();
    check_missed_version(&c);
    check_refs("hub.git");
    check_sizes();
    check_files();
    check_missed_version(&a);
    check_missed_version(&c);
    check_refs("hub.git");
    check_largest_history(&c);
    check_refs("a");
    check_refs("c");
    assert_true(early_rows > 0 && last_rows <= early_rows * 6 / 5);

    strata_close(a.s);
    strata_close(b.s);
    strata_close(c.s);
}

/* --- with old versions dropped ---------------------------------------------------------------- */

struct period_sizes {
    uint64_t state, remote, texts;
};

static struct period_sizes measure_period(unsigned days)
{
    sync_now(&a);
    sync_now(&b);
    world_run("git -C hub.git -c repack.writeBitmaps=false gc -q --prune=now");
    struct period_sizes sizes = {bytes_in("a", ".git/strata"), bytes_in("hub.git", ""),
                                 bytes_in("model", "")};
    printf("after %u days: state %" PRIu64 " bytes, packed remote %" PRIu64 " bytes\n", days,
           sizes.state, sizes.remote);
    return sizes;
}

/* A tenth allows for the index's WAL and for open segments. The live notes and logs grow too. Each of their lines
 * has its origin and its author, in the snapshot, its spare, the index and an archive. */
static bool has_grown(struct period_sizes from, struct period_sizes to)
{
    uint64_t new_text = to.texts - MIN(from.texts, to.texts);
    return to.state > from.state + from.state / 10 + 8 * new_text ||
           to.remote > from.remote + from.remote / 10 + 2 * new_text;
}

/* Returns whether its state is small enough. */
static bool join_without_versions(void)
{
    sync_all();
    drop_versions(&a);
    drop_versions(&b);
    drop_versions(&c);
    sync_all();

    struct replica d = {"d", NULL};
    join(&d);
    sync_now(&d);
    strata_close(d.s);
    world_run("diff -r -x .git a d");

    uint64_t live = bytes_in("model", "") + picture_size, state = bytes_in("d", ".git/strata");
    printf("a new machine: state %" PRIu64 " bytes, live files %" PRIu64 " bytes\n", state, live);
    return state <= 3 * live + 2000000;
}

static void test_dropping_versions_ends_the_growth(void **state)
{
    (void)state;
    uint64_t start_ms = (st_clock_ms(ST_CLOCK_WALL) / DAY_MS + 1) * DAY_MS;
    struct period_sizes settled = {0};
    bool keeps_growing = false;
    world_fixed_ms = start_ms - DAY_MS / 24;
    begin_year();
    assert_int_equal(pclose(plain), 0);

    for (unsigned day = 0; day < workdays; day++) {
        if (day / 61 > world_boot)
            restart_machines();
        (void)pass_workday(day, start_ms + day * DAY_MS);
        follow(day);
        if ((day + 1) % kept_days != 0)
            continue;

        struct period_sizes now = measure_period(day + 1);
        if (day < 2 * kept_days)
            settled = now;
        keeps_growing |= has_grown(settled, now);
    }

    /* Each period uploads its edits, and each replica renews its ref once. */
    bool is_cheap = are_git_costs_within(2.0 * workdays / kept_days, 4);
    bool is_new_state_small = join_without_versions();
    check_files();

    assert_false(keeps_growing);
    assert_true(is_new_state_small);
    assert_true(is_cheap);

    strata_close(a.s);
    strata_close(b.s);
    strata_close(c.s);
}

static int run_with_dropping(void)
{
    const struct CMUnitTest tests[] = {cmocka_unit_test_setup_teardown(
        test_dropping_versions_ends_the_growth, world_setup, world_teardown)};
    if (kept_days < 1 || workdays / 3 < kept_days || workdays > YEAR_DAYS) {
        fprintf(stderr, "give at most 365 days, and keep at most a third of them\n");
        return 2;
    }
    if (kept_days < 30) {
        picture_size = 25000;
        json_size = 100000;
        rewrite_ticks = HOUR;
    }
    return cmocka_run_group_tests_name("shared year", tests, NULL, NULL);
}

int main(int argc, char **argv)
{
    if (argc == 4 && strcmp(argv[1], "keep") == 0) {
        kept_days = (unsigned)atoi(argv[2]);
        workdays = (unsigned)atoi(argv[3]);
        return run_with_dropping();
    }

    const struct CMUnitTest tests[] = {cmocka_unit_test_setup_teardown(
        test_a_year_costs_what_its_versions_do, world_setup, world_teardown)};
    workdays = argc > 1 ? (unsigned)atoi(argv[1]) : workdays;
    syncs_a_day = argc > 2 ? (unsigned)atoi(argv[2]) : syncs_a_day;
    keep = argc > 3 ? argv[3] : NULL;
    if (workdays < 3 || workdays > YEAR_DAYS || syncs_a_day < 1 || syncs_a_day > TICKS) {
        fprintf(stderr, "give 3 to 365 workdays, and 1 to 288 syncs a day\n");
        return 2;
    }
    return cmocka_run_group_tests_name("shared year", tests, NULL, NULL);
}
