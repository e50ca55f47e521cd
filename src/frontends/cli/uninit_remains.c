/* uninit_remains.c - see uninit_remains.h. */
#include "frontends/cli/uninit_remains.h"

#include "actions/output/replica_output.h"
#include "api/internal/ledger_home.h"
#include "api/internal/remote_ledger.h"
#include "base/util/text_scan.h"
#include "frontends/cli/common/git_call.h"

#define LEDGER_REFS "refs/strata-ledger/"

static void add_thing(json_t *things, const char *name, const char *what)
{
    json_t *thing = json_pack("{s:o,s:s}", "name", cli_string(name), "what", what);
    out_need_memory(cli_append(things, thing) == 0);
}

static json_t *read_here(struct cli *c)
{
    json_t *things = json_array();
    char tree[STRATA_PATH_SIZE];
    const char *ref = cli_git_line(c, ST_GIT_ARGS("for-each-ref", "--count=1", LEDGER_REFS));
    if (ref != NULL && ref[0] != '\0')
        add_thing(things, LEDGER_REFS, "Git refs with the ledger, and the records that it carried");

    if (strata_work_tree(c->dir, tree) && st_exists(st_path_in(tree, ST_LEDGER_FILE).text))
        add_thing(things, ST_LEDGER_FILE, "the file that names the ledger's repository");
    return things;
}

struct remote_list {
    const char *with_ledger; /* NULL: none */
    json_t *list;
};

static int add_remote(void *arg, const char *remote)
{
    const struct remote_list *remotes = arg;
    bool has_ledger = st_str_equal(st_str_of(remotes->with_ledger), st_str_of(remote));
    return cli_append(remotes->list, json_pack("{s:o,s:b}", "remote", cli_string(remote),
                                               "has_ledger", has_ledger));
}

json_t *uninit_remains_read(struct cli *c)
{
    json_auto_t *here = read_here(c);
    json_auto_t *list = json_array();
    struct remote_list remotes = {st_remote_ledger_name(c->s), list};
    (void)strata_sync_remotes(c->s, add_remote, &remotes);
    if (json_array_size(here) + json_array_size(list) == 0)
        return NULL;

    json_auto_t *states = NULL;
    (void)out_replica_states(c->s, &states);
    json_t *unsent = json_object_get(json_array_get(states, 0), "unsent");
    return json_pack("{s:O,s:O,s:O*}", "here", here, "remotes", list, "unsent", unsent);
}

static void put_remote(const json_t *remote)
{
    ST_AUTO(st_buf_release) struct st_buf word = st_buf_new();
    const char *name = out_json_get(remote, "remote");
    bool has_ledger = json_is_true(json_object_get(remote, "has_ledger"));
    out_add_shell_word(&word, name);

    cli_line("%s keeps all that was sent%s; to list it: git ls-remote %.*s 'refs/strata*' "
             "'refs/heads/strata/*'",
             name, has_ledger ? ", and the ledger with its results" : "", (int)word.n, word.p);
    if (has_ledger)
        cli_line("nothing is pushed in the background any more; `strata sync`, a claim, a lock or "
                 "`once` still pushes all changes, also those of tracked files");
    else
        cli_line("only `strata sync` sends more there");
}

void uninit_remains_put(const json_t *remains)
{
    const json_t *here = json_object_get(remains, "here");
    for (size_t i = 0; i < json_array_size(here); i++) {
        const json_t *thing = json_array_get(here, i);
        cli_line("%s stays: %s", out_json_get(thing, "name"), out_json_get(thing, "what"));
    }

    const json_t *remotes = json_object_get(remains, "remotes");
    for (size_t i = 0; i < json_array_size(remotes); i++)
        put_remote(json_array_get(remotes, i));

    const json_t *unsent = json_object_get(remains, "unsent");
    if (json_integer_value(json_object_get(unsent, "count")) > 0) {
        cli_line("not sent: %s", out_changes_count(unsent).text);
        out_changes_put(stdout, "  ", unsent);
        if (json_array_size(remotes) > 0)
            cli_line("a last `strata sync` tells the other replicas that this one has left");
    }
}
