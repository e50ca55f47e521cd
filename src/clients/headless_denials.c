/* headless_denials.c - see headless_denials.h. */
#include "clients/headless_denials.h"

#include "clients/client.h"
#include "markdown/text_scan.h"
#include "output/text.h"
#include "store/system/file_io.h"

void headless_denials_add(struct headless_denials *d, const struct client *client,
                          const char *command)
{
    if (command[0] == '\0' || d->count == HEADLESS_DENIALS_MAX)
        return;

    const char *added = out_clean(command, d->commands[d->count], HEADLESS_COMMAND_SIZE);
    for (size_t i = 0; i < d->count; i++)
        if (strcmp(d->commands[i], added) == 0)
            return;

    d->client = client;
    d->count++;
}

void headless_denials_note_call(struct headless_denials *d, const char *id, const char *command)
{
    if (command[0] == '\0')
        return;

    size_t index = d->call_count++ % HEADLESS_CALLS_MAX;
    d->calls[index].id = st_checksum(id, strlen(id));
    (void)out_clean(command, d->calls[index].command, HEADLESS_COMMAND_SIZE);
}

void headless_denials_add_call(struct headless_denials *d, const struct client *client,
                               const char *id)
{
    for (size_t age = 1; age <= HEADLESS_CALLS_MAX && age <= d->call_count; age++) {
        size_t index = (d->call_count - age) % HEADLESS_CALLS_MAX;
        if (d->calls[index].id == st_checksum(id, strlen(id))) {
            headless_denials_add(d, client, d->calls[index].command);
            return;
        }
    }
}

/* Of a script, nothing tells which part was denied. So the person has to fill that in. */
static void add_option(struct st_buf *out, const struct permission_form *form, const char *command)
{
    struct st_str allowed = st_str_of(command);
    bool may_be_cut = allowed.n + sizeof "..." >= HEADLESS_COMMAND_SIZE;
    if (may_be_cut || !headless_is_plain(allowed))
        allowed = ST_STR("COMMAND");
    else if (form->takes_only_programs)
        allowed.n = strcspn(command, " ");

    char option[2 * HEADLESS_COMMAND_SIZE];
    (void)snprintf(option, sizeof option, "%s%.*s%s", form->before, (int)allowed.n, allowed.p,
                   form->takes_only_programs ? form->after_exact : form->after_prefix);
    st_buf_add_char(out, ' ');
    out_add_shell_word(out, option);
}

void headless_denials_describe(const struct headless_denials *d, struct st_buf *out)
{
    ST_ASSERT(d->count > 0);
    for (size_t i = 0; i < d->count; i++)
        st_buf_printf(out, "%s `%s`", i == 0 ? "was denied" : ",", d->commands[i]);

    st_buf_printf(out, "; to allow that: strata run %s --", d->client->name);
    for (size_t i = 0; i < d->count; i++)
        add_option(out, &d->client->permission, d->commands[i]);

    st_buf_add_text(out, " (or any command: strata rules --confine)");
    st_buf_add_char(out, '\0');
}
