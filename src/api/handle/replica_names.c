/* replica_names.c - the names of the copies that this one has met, for people. The file
 * <state>/names has lines of <16 hex> <name>. It is appended to and may lose a line. */
#include "api/handle/handle.h"

#include "base/os/file_replace.h"
#include "engine/core/ephemeral.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

static char *read_names(const char *state_dir)
{
    char *text = st_file_read(st_path_in(state_dir, "names").text, SIZE_MAX, NULL);
    return text != NULL ? text : strdup("");
}

/* Takes the next valid line off the text. */
static bool next_name(struct st_str *text, uint64_t *replica, char name[ST_AGENT_SIZE_MAX + 1])
{
    struct st_str line;
    while (st_line_next(text, &line))
        if (line.n > 17 && st_parse_hex64(line.p, replica) && line.p[16] == ' ' &&
            st_agent_check((struct st_str){line.p + 17, line.n - 17}) == ST_OK) {
            memcpy(name, line.p + 17, line.n - 17);
            name[line.n - 17] = '\0';
            return true;
        }
    return false;
}

/* A machine of a cluster has the high half of its replica's id. That half is enough for a name. */
static bool is_same(uint64_t a, uint64_t b)
{
    return a >> 32 == b >> 32;
}

static bool find_name(strata *s, uint64_t replica, char name[ST_AGENT_SIZE_MAX + 1])
{
    uint64_t id;
    if (s->names == NULL)
        s->names = read_names(s->log.dir);
    for (struct st_str rest = st_str_of(s->names); next_name(&rest, &id, name);)
        if (is_same(id, replica))
            return true;
    return false;
}

const char *st_lib_replica_name(strata *s, uint64_t replica)
{
    char name[ST_AGENT_SIZE_MAX + 1];
    if (is_same(replica, ST_EPHEMERAL_REPLICA))
        return ST_EPHEMERAL_NAME;
    if (is_same(replica, s->log.identity.replica))
        return s->log.identity.name;
    if (!find_name(s, replica, name))
        snprintf(name, sizeof name, "%016" PRIx64, replica);
    const char *text = st_arena_text(&s->arena, st_str_of(name));
    return text != NULL ? text : "";
}

bool st_lib_knows_replica(strata *s, const char *wanted)
{
    if (wanted != NULL && strcmp(wanted, s->log.identity.name) == 0)
        return true;

    /* Another process may have met a replica since the names were read. */
    free(s->names);
    s->names = read_names(s->log.dir);

    char name[ST_AGENT_SIZE_MAX + 1];
    uint64_t id;
    for (struct st_str rest = st_str_of(s->names); next_name(&rest, &id, name);)
        if (wanted == NULL || strcmp(name, wanted) == 0)
            return true;
    return false;
}

enum st_code
st_lib_names_each(strata *s, enum st_code (*visit)(void *arg, uint64_t replica, uint64_t met_by_ms),
                  void *arg)
{
    char *names = read_names(s->log.dir), name[ST_AGENT_SIZE_MAX + 1];
    int64_t changed_ns = st_file_mtime_ns(st_path_in(s->log.dir, "names").text);
    enum st_code code = ST_OK;
    uint64_t replica;
    for (struct st_str rest = st_str_of(names); code == ST_OK && next_name(&rest, &replica, name);)
        code = visit(arg, replica, (uint64_t)changed_ns / ST_NS_PER_MS);
    free(names);
    return code;
}

void st_lib_add_name(strata *s, uint64_t replica, const char *name)
{
    char known[ST_AGENT_SIZE_MAX + 1];
    if (replica == s->log.identity.replica || find_name(s, replica, known) ||
        st_agent_check(st_str_of(name)) != ST_OK)
        return;
    struct st_pathname path = st_path_in(s->log.dir, "names");
    (void)st_file_print(path.text, ST_FILE_APPEND, "%016" PRIx64 " %s\n", replica, name);
    free(s->names);
    s->names = NULL;
}

void st_lib_take_names(strata *s, const char *other)
{
    struct st_log there;
    if (st_log_open(&there, s->log.env, s->log.alloc, other, true, "strata") == ST_OK)
        st_lib_add_name(s, there.identity.replica, there.identity.name);
    st_log_close(&there);
    char *names = read_names(other), name[ST_AGENT_SIZE_MAX + 1];
    uint64_t replica;
    for (struct st_str rest = st_str_of(names); next_name(&rest, &replica, name);)
        st_lib_add_name(s, replica, name);
    free(names);
}
