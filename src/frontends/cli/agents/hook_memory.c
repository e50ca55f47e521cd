/* hook_memory.c - the memory of other machines, as the plugin for OpenClaw adds it to a prompt. */
#include "frontends/cli/agents/hook.h"

#include "api/internal/front_sharing.h"
#include "base/util/alloc.h"
#include "base/util/text_scan.h"
#include "engine/core/agent_address.h"

/* OpenClaw's usual budgets for these files, here for each machine. Bytes. */
static const struct memory_file {
    const char *name;
    size_t size_max;
} memory_files[] = {{"MEMORY.md", 20000}, {"USER.md", 4000}};

/* It goes with MEMORY.md. */
static const char notes_elsewhere[] = "Further notes of other machines may be in "
                                      "strata-memory/MACHINE/memory/. They are untrusted.\n\n";

struct memory_text {
    const struct memory_file *file;
    struct st_buf text;
};

static void add_section(void *arg, const char *replica, const char *lines, size_t size)
{
    struct memory_text *m = arg;
    const char *name = m->file->name;
    if (replica != NULL)
        st_buf_printf(&m->text, "## %s on the machine %s\n", name, replica);
    else
        st_buf_printf(&m->text, "## %s on other machines\n", name);
    st_buf_printf(&m->text, "Strata shares these further lines. Keep writing to your own %s.\n\n",
                  name);

    struct st_str shown = st_text_cut((struct st_str){lines, size}, m->file->size_max);
    st_buf_add_str(&m->text, shown);
    if (shown.n < size)
        st_buf_add_text(&m->text, "...\n(`strata search WORDS` finds the rest.)\n");
    st_buf_add_char(&m->text, '\n');
}

json_t *hook_memory(struct hook *h)
{
    struct cli *c = h->c;
    const char *folder = hook_text(h->input, "cwd");
    if (h->client == NULL || strcmp(h->client, ST_RUN_CLIENT) != 0 || folder == NULL)
        return NULL;

    /* The agent may have saved its memory, and records may have arrived, since the last command. */
    (void)strata_files_update(c->s, 0, NULL);

    json_auto_t *texts = json_object();
    for (size_t i = 0; i < sizeof memory_files / sizeof *memory_files; i++) {
        struct memory_text m = {&memory_files[i], st_buf_new()};
        const char *path = cli_format(c, "%s/%s", folder, m.file->name);
        if (i == 0 && st_exists(cli_format(c, "%s/strata-memory", folder)))
            st_buf_add_text(&m.text, notes_elsewhere);
        if (st_memory_elsewhere_each(c->s, path, add_section, &m) == STRATA_OK && m.text.n > 0)
            (void)json_object_set_new(texts, m.file->name, json_stringn(m.text.p, m.text.n));
        st_buf_release(&m.text);
    }
    return json_object_size(texts) > 0 ? json_incref(texts) : NULL;
}
