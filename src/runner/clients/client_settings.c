/* client_settings.c - see client_settings.h. */
#include "runner/clients/client.h"

#include <stdarg.h>
#include <stdlib.h>

char *client_format(const struct client_place *at, const char *format, ...)
{
    va_list args;
    va_start(args, format);
    char *text = st_arena_format(at->texts, format, args);
    va_end(args);
    out_need_memory(text != NULL);
    return text;
}

/* The directory that a variable names, or else one in the home directory. */
static const char *directory(const struct client_place *at, const char *variable,
                             const char *in_home)
{
    const char *set = getenv(variable);
    if (set != NULL && set[0] == '/')
        return set;

    const char *home = getenv("HOME");
    return client_format(at, "%s%s", home != NULL ? home : "/dev/null", in_home);
}

/* NULL: the name means nothing. */
static const char *meaning_of(const struct client_place *at, const char *name)
{
    if (strcmp(name, "plugin") == 0)
        return client_format(at, "%s/plugin", at->state_dir);
    if (strcmp(name, "market") == 0)
        return at->market;
    if (strcmp(name, "tree") == 0)
        return at->tree;
    if (strcmp(name, "home") == 0)
        return directory(at, "HOME", "");
    if (strcmp(name, "config") == 0)
        return directory(at, "XDG_CONFIG_HOME", "/.config");

    const struct client *client = client_named(name);
    if (client == NULL || client->directory.variable == NULL)
        return NULL;
    return directory(at, client->directory.variable, client->directory.in_home);
}

const char *client_expand(const struct client_place *at, const char *text)
{
    const char *open = strchr(text, '<');
    const char *close = open != NULL ? strchr(open, '>') : NULL;
    if (close == NULL)
        return text;

    const char *name = client_format(at, "%.*s", (int)(close - open - 1), open + 1);
    const char *meaning = meaning_of(at, name);
    if (meaning == NULL)
        return text;
    return client_format(at, "%.*s%s%s", (int)(open - text), text, meaning, close + 1);
}

struct client_command client_command(const struct client_place *at, const char *words)
{
    struct client_command command = {0};
    char *rest = client_format(at, "%s", words);
    for (size_t i = 0; rest != NULL; i++) {
        ST_ASSERT(i < CLIENT_WORDS_MAX);
        command.argv[i] = client_expand(at, strsep(&rest, " "));
    }
    return command;
}
