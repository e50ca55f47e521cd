/*
 * agent_heartbeats.c - signs of life, and whether an agent's client has ended.
 *
 * <state>/agents/<agent> is a struct presence_file in native byte order. It stays on this copy and
 * is never flushed. Each of its parts is written with one call, without a lock. If the file
 * is lost or torn, the agent does not count as ended, and the terms of its claims decide.
 */
#include "api/coordination/agent_heartbeats.h"

#include "api/coordination/claims.h"
#include "base/os/job_note.h"
#include "base/os/utf8_snprintf.h"

#include <errno.h>
#include <inttypes.h>
#include <stdio.h>

/* A handle repeats its sign at most this often. Milliseconds. */
#define SIGN_MS 1000
/* If a wait is not confirmed for so long, its process was killed or stopped. Milliseconds. */
#define WAIT_FRESH_MS 10000
/* Calls may overlap. If two get the same slot, the first end counts for both. */
#define TOOL_CALL_SLOTS 32

struct presence_file {
    uint64_t sign_ms;
    struct presence_wait {
        uint64_t confirmed_ms;
        char command[24]; /* "": the wait has ended */
    } wait;
    struct st_client client;
    uint64_t call_began_ms[TOOL_CALL_SLOTS]; /* by the checksum of the call's id; 0: none runs */
};

static uint64_t now_of(const strata *s)
{
    return s->log.env->wall_ms(s->log.env->ctx);
}

int st_agent_file_open(strata *s, const char *folder, const char *name, int flags)
{
    const struct st_env *env = s->log.env;
    struct st_pathname path = st_path_in(s->log.dir, "%s/%s", folder, name);
    if (s->log.read_only)
        return -EROFS;
    int fd = env->open(env->ctx, path.text, ST_OPEN_WRITE | ST_OPEN_CREATE | flags);
    if (fd != -ENOENT)
        return fd;
    (void)env->mkdir(env->ctx, st_path_in(s->log.dir, "%s", folder).text);
    return env->open(env->ctx, path.text, ST_OPEN_WRITE | ST_OPEN_CREATE | flags);
}

static uint64_t checksum_of(const struct st_client *client)
{
    return st_checksum(client, offsetof(struct st_client, checksum));
}

static struct presence_file checked(struct presence_file file)
{
    if (file.client.checksum != checksum_of(&file.client))
        file.client = (struct st_client){0};
    return file;
}

static struct presence_file file_read(strata *s, const char *agent)
{
    struct presence_file file = {0};
    if (st_agent_check(st_str_of(agent)) == ST_OK)
        (void)st_read_start(s->log.env, st_path_in(s->log.dir, "agents/%s", agent).text, &file,
                            sizeof file);
    return checked(file);
}

/* Returns the file as it was. */
static struct presence_file file_write(strata *s, const char *agent, const void *part, size_t size,
                                       size_t offset)
{
    const struct st_env *env = s->log.env;
    struct presence_file file = {0};
    int fd = agent[0] != '\0' ? st_agent_file_open(s, "agents", agent, 0) : -1;
    if (fd < 0)
        return file;
    (void)env->pread(env->ctx, fd, &file, sizeof file, 0);
    (void)env->pwrite(env->ctx, fd, part, size, offset);
    env->close(env->ctx, fd);
    return checked(file);
}

struct st_client st_presence_client(strata *s, const char *agent)
{
    return file_read(s, agent).client;
}

void st_presence_set_client(strata *s, const char *agent, struct st_client client)
{
    client.checksum = checksum_of(&client);
    file_write(s, agent, &client, sizeof client, offsetof(struct presence_file, client));
}

/* --- signs ------------------------------------------------------------------------------------ */

void st_presence_arrive(strata *s, const struct st_client *client)
{
    if (s->agent[0] == '\0')
        return;
    s->signed_ms = now_of(s);
    struct st_client old = file_write(s, s->agent, &s->signed_ms, sizeof s->signed_ms, 0).client;
    struct st_client new = client != NULL ? *client : (struct st_client){.session = old.session};
    /* The session may have moved to another process. So the old one stays only if it runs. */
    if (new.process.id == 0 && old.ended_ms == 0 && st_process_fate(&old.process) == ST_FATE_RUNS)
        new.process = old.process;
    if (checksum_of(&new) != checksum_of(&old))
        st_presence_set_client(s, s->agent, new);
    st_leases_renew(s);
}

static void write_sign(strata *s, const char *waits_in)
{
    struct presence_file file = {.sign_ms = s->signed_ms = now_of(s)};
    /* Another process of the agent may wait meanwhile. */
    size_t size =
        waits_in != NULL || s->waits ? offsetof(struct presence_file, client) : sizeof file.sign_ms;
    s->waits = waits_in != NULL;
    file.wait.confirmed_ms = file.sign_ms;
    if (s->waits)
        snprintf(file.wait.command, sizeof file.wait.command, "%s", waits_in);
    file_write(s, s->agent, &file, size, 0);
}

void strata_agent_sign(strata *s, const char *waits_in)
{
    ST_ENTER_VOID(s);
    if (s == NULL)
        return;
    if (s->waits != (waits_in != NULL) || now_of(s) - s->signed_ms >= SIGN_MS)
        write_sign(s, waits_in);
    st_leases_renew(s);
}

void strata_agent_tool_call(strata *s, const char *id, bool runs)
{
    ST_ENTER_VOID(s);
    uint64_t began_ms[TOOL_CALL_SLOTS] = {runs ? now_of(s) : 0};
    size_t slot = id != NULL ? st_checksum(id, strlen(id)) % TOOL_CALL_SLOTS : 0;
    file_write(s, s->agent, began_ms, id != NULL ? sizeof *began_ms : sizeof began_ms,
               offsetof(struct presence_file, call_began_ms) + slot * sizeof *began_ms);
}

void st_presence_leave(strata *s)
{
    if (s->waits)
        write_sign(s, NULL);
}

/* --- judging ---------------------------------------------------------------------------------- */

static strata_presence described(int state, uint64_t since_ms, uint64_t now_ms, const char *before,
                                 const char *after)
{
    static const struct {
        uint64_t seconds;
        const char *name;
    } units[] = {{86400, "days"}, {3600, "h"}, {60, "min"}, {1, "s"}};
    strata_presence p = {.state = state, .since_ms = since_ms};
    uint64_t seconds = now_ms > since_ms ? (now_ms - since_ms) / 1000 : 0;
    size_t i = 0;
    while (units[i].seconds > 1 && seconds < 2 * units[i].seconds)
        i++;
    st_format_whole(p.text, sizeof p.text, "%s %" PRIu64 " %s%s", before,
                    seconds / units[i].seconds, units[i].name, after);
    return p;
}

strata_presence st_presence_of_sign(uint64_t sign_ms, uint64_t now_ms)
{
    if (sign_ms == 0)
        return (strata_presence){.text = "no heartbeat on this replica"};
    return now_ms > sign_ms + ST_ALIVE_MS
               ? described(STRATA_PRESENCE_SILENT, sign_ms, now_ms, "no heartbeat for", "")
               : described(STRATA_PRESENCE_ACTIVE, sign_ms, now_ms, "last seen", " ago");
}

/* The start of the latest tool call that still runs, or 0. */
static uint64_t running_call(const struct presence_file *file, uint64_t now_ms)
{
    uint64_t latest = 0;
    for (size_t i = 0; i < TOOL_CALL_SLOTS; i++)
        if (file->call_began_ms[i] > latest && file->call_began_ms[i] <= now_ms)
            latest = file->call_began_ms[i];
    if (now_ms - latest > ST_TOOL_CALL_MS_MAX)
        return 0;
    return st_process_fate(&file->client.process) == ST_FATE_RUNS ? latest : 0;
}

bool st_presence_in_tool_call(strata *s, const char *agent)
{
    struct presence_file file = file_read(s, agent);
    return running_call(&file, now_of(s)) != 0;
}

uint64_t st_presence_waited_ms(strata *s, const char *agent)
{
    return file_read(s, agent).wait.confirmed_ms;
}

strata_presence strata_agent_presence(strata *s, const char *agent)
{
    ST_ENTER_OR(s, (strata_presence){0});
    struct presence_file file = file_read(s, agent);
    uint64_t now = now_of(s);

    /* Closing its handle is still a sign. A later one is of another process with that name. */
    uint64_t job_ended_ms = st_job_note_end(s->log.dir, agent);
    if (job_ended_ms != 0 && file.sign_ms < job_ended_ms + WAIT_FRESH_MS)
        return described(STRATA_PRESENCE_ENDED, job_ended_ms, now, "ended", " ago");
    if (file.client.ended_ms != 0)
        return described(STRATA_PRESENCE_ENDED, file.client.ended_ms, now, "its client ended",
                         " ago");
    if (st_process_fate(&file.client.process) == ST_FATE_ENDED)
        return described(STRATA_PRESENCE_ENDED, file.sign_ms, now,
                         "its client ended after its last heartbeat", " ago");
    strata_presence p = st_presence_of_sign(file.sign_ms, now);
    uint64_t call_ms = running_call(&file, now);
    if (call_ms != 0) {
        p = described(STRATA_PRESENCE_ACTIVE, call_ms, now, "in a tool call for", "");
        p.since_ms = now;
    }
    if (file.wait.command[0] != '\0' && now - file.wait.confirmed_ms < WAIT_FRESH_MS) {
        p.state = STRATA_PRESENCE_WAITING;
        snprintf(p.text, sizeof p.text, "waiting in %.*s", (int)sizeof file.wait.command,
                 file.wait.command);
    }
    return p;
}

struct company {
    strata *s;
    const char *unnamed; /* persons and scripts act under the name of the work tree */
};

static int is_company(void *arg, const char *agent)
{
    const struct company *c = arg;
    if (strcmp(agent, c->s->agent) == 0 || strcmp(agent, c->unnamed) == 0)
        return 0;
    strata_presence p = strata_agent_presence(c->s, agent);
    return p.state != STRATA_PRESENCE_ENDED && p.since_ms + ST_SILENT_MS > now_of(c->s);
}

bool strata_agent_has_company(strata *s)
{
    ST_ENTER_OR(s, false);
    char tree[STRATA_PATH_SIZE];
    const char *slash = strata_work_tree(s->dir, tree) ? strrchr(tree, '/') : NULL;
    struct company c = {s, slash != NULL ? slash + 1 : ""};
    return s->log.env->list(s->log.env->ctx, st_path_in(s->log.dir, "agents").text, is_company,
                            &c) > 0;
}
