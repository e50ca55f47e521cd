/* running_service.c - see running_service.h. */
#include "frontends/cli/common/running_service.h"

#include "api/internal/remote_ledger.h"
#include "api/internal/replica_states.h"
#include "base/os/file_replace.h"
#include "base/os/process.h"
#include "base/util/text_scan.h"
#include "engine/core/version_rows.h"

#include <inttypes.h>

/* The note has one error message, and three short lines. */
#define NOTE_SIZE_MAX 4096

static struct st_pathname state_file(struct cli *c, const char *name)
{
    return st_path_in(strata_state_dir(c->s), "%s", name);
}

/* A new hard link or mode changes only the time of the inode, and is no new program. 0: there is no such file. */
static uint64_t mark_of(const char *program)
{
    struct st_file_stamp stamp = st_file_stamp_follow(program);
    stamp.ctime_ns = 0;
    return stamp.inode != 0 ? st_checksum(&stamp, sizeof stamp) : 0;
}

/* --- the note --------------------------------------------------------------------------------- */

/* The lock belongs to the inode, so the note is written in place. */
static void write_note(struct running_service *service, enum service_health health,
                       const char *error)
{
    struct st_buf note = st_buf_new();
    st_buf_printf(&note, "%s\n%016" PRIx64 "\n%d\n%s\n", strata_version(), service->program_mark,
                  (int)health, error);
    if (st_str_equal(st_buf_str(&note), st_buf_str(&service->note)) ||
        !st_file_write(state_file(service->c, ST_SYNC_SERVICE_NOTE).text, ST_FILE_IN_PLACE,
                       st_buf_str(&note))) {
        st_buf_release(&note);
        return;
    }
    st_buf_release(&service->note);
    service->note = note;
}

static struct service_report read_note(struct cli *c)
{
    char text[NOTE_SIZE_MAX], program[ST_PATH_SIZE];
    (void)st_file_head(state_file(c, ST_SYNC_SERVICE_NOTE).text, text, sizeof text);
    struct st_str rest = st_str_of(text);
    struct st_str version = st_take_until(&rest, '\n');
    struct st_str mark = st_take_until(&rest, '\n');
    struct st_str number = st_take_until(&rest, '\n');
    struct st_str error = st_take_until(&rest, '\n');

    uint64_t health = SERVICE_STARTING;
    (void)st_take_digits(&number, SERVICE_FAILS, &health);
    const char *own_mark =
        st_program_path(program) ? cli_format(c, "%016" PRIx64, mark_of(program)) : "";
    return (struct service_report){
        .is_running = true,
        .is_older = version.n > 0 && st_version_is_older(version, st_str_of(strata_version())),
        .is_this_program = st_str_equal(mark, st_str_of(own_mark)),
        .health = (enum service_health)health,
        .error = cli_format(c, "%.*s", (int)error.n, error.p)};
}

/* Whoever finds the lock taken reads the note, so that comes first. */
void running_service_begin(struct running_service *service, struct cli *c)
{
    *service = (struct running_service){.c = c, .note = st_buf_new()};
    if (st_program_lasting_path(service->program))
        service->program_mark = mark_of(service->program);
    else
        service->program[0] = '\0';

    /* The process that renews leases stays while any is held, which may be for weeks. */
    bool follows_upgrade =
        st_exists(state_file(c, ST_SYNC_SERVICE_NOTE).text) && !read_note(c).is_this_program;
    if (follows_upgrade)
        st_background_replace(c->s);

    write_note(service, SERVICE_STARTING, "");
    service->lock = st_file_lock_shared(state_file(c, ST_SYNC_SERVICE_NOTE).text);
}

void running_service_end(struct running_service *service)
{
    st_fd_close(&service->lock);
    st_buf_release(&service->note);
}

void running_service_note_round(struct running_service *service, const char *error)
{
    if (error != NULL)
        write_note(service, SERVICE_FAILS, error);
    else
        write_note(service, SERVICE_SYNCS, "");
}

struct service_report running_service_report(struct cli *c)
{
    bool is_running = st_file_is_locked(state_file(c, ST_SYNC_SERVICE_NOTE).text);
    return is_running ? read_note(c) : (struct service_report){0};
}

/* --- upgrades --------------------------------------------------------------------------------- */

static bool can_start(const char *program)
{
    ST_AUTO(st_buf_release) struct st_buf ignored = st_buf_new();
    struct st_process trial = {.kind = ST_PROCESS_DETACHED,
                               .argv = (const char *[]){program, "--version", NULL},
                               .take = st_process_take_output,
                               .arg = &ignored};
    return st_process_run(&trial) == 0;
}

/* The parser has reused `argv`, so the command line is made again from what it has found. */
static void execute_again(struct cli *c, const char *program)
{
    const char *argv[2 * sizeof c->given / sizeof *c->given + 5] = {program, c->command->name};
    const char **word = argv + 2;
    for (const struct cli_given_option *given = c->given; given->option != NULL; given++) {
        *word++ = given->option->name;
        if (given->option->arg != NULL)
            *word++ = given->value;
    }
    if (c->arg_count > 0) {
        *word++ = "--";
        *word++ = c->args[0];
    }

    (void)fflush(NULL);
    st_process_replace(argv);
}

/* An installer may be half done: the file is missing or incomplete, or its libraries are. So the old program goes
 * on until the new one starts. */
void running_service_follow_program(struct running_service *service)
{
    uint64_t mark = mark_of(service->program);
    if (mark == 0 || mark == service->program_mark)
        return;

    if (can_start(service->program)) {
        cli_note(service->c, "%s was replaced, so the service starts it again", service->program);
        execute_again(service->c, service->program);
    }
    if (mark != service->broken_mark)
        cli_warn(service->c, "the new %s does not start, so the service keeps the old program",
                 service->program);
    service->broken_mark = mark;
}
