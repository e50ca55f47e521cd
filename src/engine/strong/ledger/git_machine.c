/* git_machine.c - see git_machine.h. */
#include "engine/strong/ledger/git_machine.h"

#include "base/os/file_replace.h"
#include "base/os/this_process.h"

#define RECORD_FILE "run/.machine"
/* An empty file. Its inode and birth time tell the directory from its copies. */
#define ANCHOR_FILE "run/.anchor"

struct st_machine_record st_machine_record_next(struct st_machine_record stored,
                                                struct st_machine_record now)
{
    if (stored.number == 0)
        return now;

    bool is_same_replica = stored.number >> 32 == now.number >> 32;
    if (stored.directory != now.directory || !is_same_replica) {
        now.former = 0;
        return now;
    }

    bool has_restarted = stored.boot != now.boot;
    bool was_renamed = stored.host != now.host;
    if (!has_restarted && !was_renamed)
        return stored;

    /* This may be another machine with an image of the disk, and the first one may still run. */
    if (has_restarted && was_renamed && now.number != stored.number) {
        now.former = stored.number;
        return now;
    }

    now.number = stored.number;
    now.former = stored.former;
    if (!has_restarted)
        now.since_ms = stored.since_ms;
    return now;
}

static uint64_t host_number(void)
{
    char host[256];
    st_host_name(host, sizeof host);
    return st_checksum(host, strlen(host));
}

/* The number that a directory without a record would get here and now. */
static uint64_t derived_number(const struct st_file *f, struct st_shared_settings settings)
{
    settings.salt ^= host_number();
    return st_shared_machine_number(f, &settings);
}

static uint64_t anchor_number(const struct st_file *f)
{
    struct st_file_info info = {0};
    (void)f->log.env->look(f->log.env->ctx, st_path_in(f->log.dir, ANCHOR_FILE).text, &info);
    const uint64_t parts[] = {info.inode, info.birth_ns};
    return st_checksum(parts, sizeof parts);
}

/* An overlay file system shows the image's own files, until they are opened for writing. */
static void leave_image(const struct st_file *f)
{
    const struct st_env *env = f->log.env;
    int fd = env->open(env->ctx, st_path_in(f->log.dir, ANCHOR_FILE).text,
                       ST_OPEN_WRITE | ST_OPEN_CREATE);
    st_fd_close(&fd);
}

static void store(const struct st_file *f, struct st_machine_record record, bool is_new_directory)
{
    const struct st_env *env = f->log.env;
    struct st_fault ignored;

    /* A file that came from an image may change its inode later, but one that is made here keeps it. */
    if (is_new_directory) {
        (void)st_file_put_shared(env, st_path_in(f->log.dir, ANCHOR_FILE).text, ST_STR(""), false,
                                 &ignored);
        record.directory = anchor_number(f);
    }
    (void)st_file_put_shared(env, st_path_in(f->log.dir, RECORD_FILE).text,
                             (struct st_str){(const char *)&record, sizeof record}, true, &ignored);
}

struct st_machine_numbers st_git_machine_load(const struct st_file *f,
                                              const struct st_shared_settings *settings)
{
    const struct st_env *env = f->log.env;
    bool is_attached = f->log.identity.is_shared_ledger;
    bool may_store = is_attached && !f->log.read_only;

    /* Leaving the image changes the derived number, under which 0.7.0 may have got leases. */
    struct st_machine_record now = {.former = derived_number(f, *settings)};
    if (may_store)
        leave_image(f);
    now.number = derived_number(f, *settings);
    now.since_ms = env->boot_ns(env->ctx) / ST_NS_PER_MS;
    now.directory = anchor_number(f);
    now.boot = env->clock_id(env->ctx);
    now.host = host_number();

    struct st_machine_record stored;
    struct st_pathname path = st_path_in(f->log.dir, RECORD_FILE);
    if (st_read_start(env, path.text, &stored, sizeof stored) != sizeof stored)
        stored = (struct st_machine_record){0};

    struct st_machine_record next = st_machine_record_next(stored, now);
    if (may_store && memcmp(&next, &stored, sizeof next) != 0)
        store(f, next, stored.number != 0 && stored.directory != next.directory);
    return (struct st_machine_numbers){.current = next.number,
                                       .derived = now.number,
                                       .former = next.former,
                                       .since_ms = next.since_ms};
}
