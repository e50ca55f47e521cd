/* replica_names.c - the names of the copies that this one has met, for people. The file
 * <state>/names has lines of <16 hex> <name>. It is appended to and may lose a line. */
#include "lib/base/handle.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

static char *read_names(const char *state_dir)
{
    char path[ST_PATH_SIZE + 8];
    snprintf(path, sizeof path, "%s/names", state_dir);
    char *text = st_file_read(path, SIZE_MAX, NULL);
    return text != NULL ? text : strdup("");
}

static bool name_in(const char *names, uint64_t replica, char out[ST_AGENT_SIZE_MAX + 1])
{
    char id[18];
    snprintf(id, sizeof id, "%016" PRIx64 " ", replica);
    for (const char *line = names; line != NULL && *line != '\0';) {
        const char *end = strchr(line, '\n');
        size_t n = end != NULL ? (size_t)(end - line) : strlen(line);
        if (n > 17 && n - 17 <= ST_AGENT_SIZE_MAX && strncmp(line, id, 17) == 0) {
            memcpy(out, line + 17, n - 17);
            out[n - 17] = '\0';
            return st_agent_check(st_str_of(out)) == ST_OK;
        }
        line = end != NULL ? end + 1 : NULL;
    }
    return false;
}

const char *st_lib_replica_name(strata *s, uint64_t replica)
{
    if (replica == s->log.identity.replica)
        return s->log.identity.name;
    if (s->names == NULL)
        s->names = read_names(s->log.dir);
    char name[ST_AGENT_SIZE_MAX + 1];
    if (s->names == NULL || !name_in(s->names, replica, name))
        snprintf(name, sizeof name, "%016" PRIx64, replica);
    const char *text = st_arena_text(&s->arena, st_str_of(name));
    return text != NULL ? text : "";
}

void st_lib_add_name(strata *s, uint64_t replica, const char *name)
{
    char known[ST_AGENT_SIZE_MAX + 1], path[ST_PATH_SIZE + 8];
    if (s->names == NULL)
        s->names = read_names(s->log.dir);
    if (replica == s->log.identity.replica || s->names == NULL ||
        name_in(s->names, replica, known) || st_agent_check(st_str_of(name)) != ST_OK)
        return;
    snprintf(path, sizeof path, "%s/names", s->log.dir);
    (void)st_file_print(path, ST_FILE_APPEND, "%016" PRIx64 " %s\n", replica, name);
    free(s->names);
    s->names = NULL;
}

void st_lib_take_names(strata *s, const char *other)
{
    struct st_log there;
    if (st_log_open(&there, s->log.env, s->log.alloc, other, true, "strata") == ST_OK)
        st_lib_add_name(s, there.identity.replica, there.identity.name);
    st_log_close(&there);
    char *names = read_names(other);
    for (char *line = names; line != NULL && *line != '\0';) {
        char *end = strchr(line, '\n');
        uint64_t replica;
        if (end != NULL)
            *end = '\0';
        if (strlen(line) > 17 && st_parse_hex64(line, &replica))
            st_lib_add_name(s, replica, line + 17);
        line = end != NULL ? end + 1 : NULL;
    }
    free(names);
}
