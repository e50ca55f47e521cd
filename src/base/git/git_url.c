/* git_url.c - see git_url.h. */
#include "base/git/git_url.h"

#include <stdbool.h>
#include <string.h>

#define SCHEME_END "://"
#define SPACES     " \t\r\n"

/* The offsets of what must go. Without a login, both are at the end of the text. */
struct login {
    size_t start, end;
};

/* `end` is where the scheme ends. Git also accepts git+ssh and ssh+git. */
static bool is_ssh(const char *text, size_t end)
{
    return (end >= 3 && strncmp(text + end - 3, "ssh", 3) == 0) ||
           (end >= 7 && strncmp(text + end - 7, "ssh+git", 7) == 0);
}

/* The index of the @ that ends the login, or 0. */
static size_t login_size(const char *authority)
{
    size_t size = strcspn(authority, "/" SPACES);
    for (size_t i = size; i > 0; i--)
        if (authority[i - 1] == '@')
            return i - 1;

    /* A password with a slash makes no valid URL, so it appears in errors. It looks like a bad port. */
    size_t colon = strcspn(authority, ":[");
    bool has_bad_port = colon < size && authority[colon] == ':' &&
                        colon + 1 + strspn(authority + colon + 1, "0123456789") < size;
    size_t at = strcspn(authority, "@" SPACES);
    return has_bad_port && authority[at] == '@' ? at : 0;
}

static struct login first_login(const char *text)
{
    for (const char *p = strstr(text, SCHEME_END); p != NULL; p = strstr(p + 1, SCHEME_END)) {
        size_t scheme_end = (size_t)(p - text);
        size_t start = scheme_end + strlen(SCHEME_END);
        size_t size = login_size(text + start);
        size_t user_size = strcspn(text + start, ":");
        if (size > 0 && !is_ssh(text, scheme_end))
            return (struct login){start, start + size + 1};
        if (user_size < size)
            return (struct login){start + user_size, start + size};
    }
    return (struct login){strlen(text), strlen(text)};
}

/* `out` may be `url`, since the copy is never longer. */
const char *st_git_url_without_login(const char *url, char *out, size_t size)
{
    size_t n = 0;
    while (*url != '\0' && n + 1 < size) {
        struct login login = first_login(url);
        size_t kept = login.start < size - 1 - n ? login.start : size - 1 - n;
        memmove(out + n, url, kept);
        n += kept;
        url += login.end;
    }
    out[n] = '\0';
    return out;
}

void st_git_remove_logins(char *text)
{
    (void)st_git_url_without_login(text, text, strlen(text) + 1);
}
