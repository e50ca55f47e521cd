/* client_codex.c - the settings that Codex has no command for, and waking it. */
#include "cli/agents/client_setup.h"

#include "store/system/alloc.h"
#include "store/system/process.h"

#include <stdlib.h>

#define REQUEST_ID 2

static json_t *find_reply(struct st_str rest)
{
    while (rest.n > 0) {
        struct st_str line = st_take_until(&rest, '\n');
        json_t *message = json_loadb(line.p, line.n, 0, NULL);
        if (json_integer_value(json_object_get(message, "id")) == REQUEST_ID)
            return message;
        json_decref(message);
    }
    return NULL;
}

static int add_bytes(const char *bytes, size_t size, void *text)
{
    st_buf_add(text, bytes, size);
    return 0;
}

/* One request to `codex app-server`. Takes `params`. The result lives as long as c; NULL: none. */
static json_t *ask_codex(const struct client_place *at, const char *method, json_t *params)
{
    static const char *const argv[] = {"codex", "app-server", NULL};
    ST_AUTO(st_buf_release) struct st_buf in = {.alloc = st_alloc_libc()};
    ST_AUTO(st_buf_release) struct st_buf out = {.alloc = st_alloc_libc()};
    json_t *request =
        json_pack("{s:i,s:s,s:o}", "id", REQUEST_ID, "method", method, "params", params);
    json_t *reply = NULL;
    st_buf_add_text(&in, "{\"id\":1,\"method\":\"initialize\",\"params\":{\"clientInfo\":{\"name\":"
                         "\"strata\",\"version\":\"" STRATA_VERSION
                         "\"}}}\n{\"method\":\"initialized\"}\n");
    (void)json_dump_callback(request, add_bytes, &in, JSON_COMPACT);
    st_buf_add_char(&in, '\n');
    json_decref(request);
    struct st_process codex = {.kind = ST_PROCESS_DETACHED,
                               .argv = argv,
                               .dir = at->tree,
                               .input = st_buf_str(&in),
                               .keep_input = true,
                               .take = st_process_take_output,
                               .arg = &out};
    uint64_t until_ms = st_clock_ms(ST_CLOCK_AWAKE) + CLIENT_CALL_MS;
    if (!st_process_start(&codex))
        return NULL;
    while (reply == NULL && !st_process_ended(&codex) && st_clock_ms(ST_CLOCK_AWAKE) < until_ms) {
        st_process_step(&codex, 100);
        reply = find_reply(st_buf_str(&out));
    }
    st_process_stop(&codex, true);
    st_process_finish(&codex);
    return cli_append(cli_array(at->c), reply) == 0 ? json_object_get(reply, "result") : NULL;
}

static bool is_written_by(const struct client_place *at, const struct client_part *part,
                          const char *command)
{
    json_auto_t *value = json_string(command);
    char *quoted = json_dumps(value, JSON_ENCODE_ANY);
    const char *written = client_hooks_text(at->c, part->files[0].text);
    bool found =
        quoted != NULL && strstr(written, cli_format(at->c, "\"command\":%s", quoted)) != NULL;
    free(quoted);
    return found;
}

/* Strata's hooks as Codex lists them. Only the very commands that Strata wrote count. */
static json_t *our_hooks(const struct client_place *at, const struct client_part *part)
{
    json_t *all = NULL, *hook, *ours = cli_array(at->c);
    const char *command, *path;
    (void)json_unpack(ask_codex(at, "hooks/list", json_object()), "{s:[{s:o}]}", "data", "hooks",
                      &all);
    for (size_t i = 0; (hook = json_array_get(all, i)) != NULL; i++)
        if (json_unpack(hook, "{s:s,s:s}", "command", &command, "sourcePath", &path) == 0 &&
            st_is_same_file(path, client_expand(at, part->files[0].path)) &&
            is_written_by(at, part, command))
            (void)json_array_append(ours, hook);
    return ours;
}

void codex_trust_hooks(const struct client_place *at, const struct client_part *part)
{
    json_t *hooks = our_hooks(at, part), *hook, *state = json_object();
    const char *key, *hash;
    for (size_t i = 0; (hook = json_array_get(hooks, i)) != NULL; i++)
        if (json_unpack(hook, "{s:s,s:s}", "key", &key, "currentHash", &hash) == 0)
            (void)json_object_set_new(state, key, json_pack("{s:s}", "trusted_hash", hash));
    if (json_object_size(state) > 0)
        (void)ask_codex(at, "config/batchWrite",
                        json_pack("{s:[{s:s,s:s,s:O}]}", "edits", "keyPath", "hooks.state",
                                  "mergeStrategy", "upsert", "value", state));
    json_decref(state);
}

const char *codex_check_hooks(const struct client_place *at, const struct client_part *part)
{
    json_t *hooks = our_hooks(at, part), *hook;
    const char *trust;
    int enabled;
    for (size_t i = 0; (hook = json_array_get(hooks, i)) != NULL; i++)
        if (json_unpack(hook, "{s:s,s:b}", "trustStatus", &trust, "enabled", &enabled) != 0 ||
            !enabled || strcmp(trust, "trusted") != 0)
            return "Codex skips Strata's hooks: start `codex`, and trust them under /hooks";
    return json_array_size(hooks) > 0
               ? NULL
               : "Codex does not list Strata's hooks: start `codex`, and look at /hooks";
}

/* The variables that Codex has to pass to Strata's server, or NULL if none is missing or Codex has
 * no such server. Those that the person has listed stay. The result lives as long as c. */
static json_t *completed_variables(const struct client_place *at)
{
    static const char *const needed[] = {"STRATA_AGENT", "STRATA_STATE_DIR"};
    json_t *server = NULL;
    if (json_unpack(ask_codex(at, "config/read", json_object()), "{s:{s:{s:o}}}", "config",
                    "mcp_servers", "strata", &server) != 0)
        return NULL;

    json_t *listed = json_object_get(server, "env_vars");
    json_t *all = cli_array(at->c);
    (void)json_array_extend(all, listed);
    for (size_t i = 0; i < sizeof needed / sizeof *needed; i++) {
        json_auto_t *name = json_string(needed[i]);
        bool is_listed = false;
        for (size_t k = 0; k < json_array_size(listed); k++)
            is_listed |= json_equal(json_array_get(listed, k), name) != 0;
        if (!is_listed)
            (void)json_array_append(all, name);
    }
    return json_array_size(all) > json_array_size(listed) ? all : NULL;
}

void codex_pass_variables(const struct client_place *at, const struct client_part *part)
{
    (void)part;
    json_t *variables = completed_variables(at);
    if (variables != NULL)
        (void)ask_codex(at, "config/batchWrite",
                        json_pack("{s:[{s:s,s:s,s:O}]}", "edits", "keyPath",
                                  "mcp_servers.strata.env_vars", "mergeStrategy", "replace",
                                  "value", variables));
}

const char *codex_check_variables(const struct client_place *at, const struct client_part *part)
{
    (void)part;
    if (completed_variables(at) == NULL)
        return NULL;

    return "Codex hides STRATA_AGENT and STRATA_STATE_DIR from Strata's tools; "
           "`strata init --agents` adds them to env_vars in its config.toml";
}

void codex_wake(struct cli *c, const char *thread, const char *text)
{
    const char *argv[] = {"codex", "queue", "--thread", thread, "--message", text, NULL};
    if (thread != NULL)
        (void)client_run(c, argv, NULL);
}
