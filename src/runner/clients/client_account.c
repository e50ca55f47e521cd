/*
 * client_account.c - tells the accounts of a client apart, since each has its own usage limit.
 *
 * If one account gets two checksums, the second run only learns of the limit by a request of its own.
 * If two accounts get one, a run waits for hours in vain. So whatever may choose an account counts.
 */
#include "runner/clients/client.h"

#include "base/os/env.h"
#include "base/os/file_io.h"

#include <stdlib.h>

static uint64_t with_text(uint64_t sum, const char *text)
{
    struct st_str bytes = st_str_of(text);
    return 31 * sum + (bytes.n > 0 ? st_checksum(bytes.p, bytes.n) : 0);
}

static const char *text_at(const json_t *value, struct st_str path)
{
    while (path.n > 0) {
        struct st_str name = st_take_until(&path, '.');
        value = json_object_getn(value, name.p, name.n);
    }
    return json_string_value(value);
}

static json_t *read_file(const struct client *client, const char *file)
{
    const char *named = getenv(client->directory.variable);
    const char *home = getenv("HOME");
    struct st_pathname path = {""};
    if (st_str_of(named).n > 0)
        path = st_path_in(named, "%s", file);
    else if (home != NULL)
        path = st_path_in(home, ".%s/%s", client->directory.in_home, file);

    char *text = st_file_read(path.text, SIZE_MAX, NULL);
    json_t *value = json_loads(text, JSON_ALLOW_NUL, NULL);
    free(text);
    return value;
}

/* Claude Code's settings can set any of its variables, or name a program that prints the key. */
static json_t *read_settings(const struct client *client)
{
    if (client != &client_claude)
        return NULL;

    bool is_moved = st_str_of(getenv(client->directory.variable)).n > 0;
    return read_file(client, is_moved ? "settings.json" : ".claude/settings.json");
}

static uint64_t with_account(uint64_t sum, const struct client *client)
{
    json_auto_t *settings = read_settings(client);
    sum = with_text(sum, out_json_get(settings, "apiKeyHelper"));
    for (struct st_str rest = st_str_of(client->account.variables); rest.n > 0;) {
        char name[64];
        struct st_str word = st_take_until(&rest, ' ');
        (void)snprintf(name, sizeof name, "%.*s", (int)word.n, word.p);
        const char *set =
            json_string_value(json_object_get(json_object_get(settings, "env"), name));
        sum = with_text(sum, set != NULL ? set : getenv(name));
    }

    json_auto_t *login =
        client->account.file != NULL ? read_file(client, client->account.file) : NULL;
    for (struct st_str rest = st_str_of(client->account.members); rest.n > 0;)
        sum = with_text(sum, text_at(login, st_take_until(&rest, ' ')));
    return sum;
}

uint64_t client_account(const struct client *client, const char *const *arguments)
{
    uint64_t sum = 0;
    for (size_t i = 0; clients[i] != NULL; i++)
        if (client == NULL || client == clients[i])
            sum = with_account(sum, clients[i]);

    /* They may name a profile, or the model of another provider. */
    for (; client != NULL && *arguments != NULL; arguments++)
        sum = with_text(sum, *arguments);
    return sum;
}
