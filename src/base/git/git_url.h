/*
 * git_url.h - a remote's URL may carry an access token, which Strata neither prints nor stores. Pure.
 *
 * Over HTTP the token may be the password or the user, so both go. The user of an ssh URL is no secret,
 * and may select the repository, so it stays.
 */
#ifndef ST_GIT_URL_H
#define ST_GIT_URL_H

#include <stddef.h>

/* Removes the login of each URL in a text, such as a message of Git. */
void st_git_remove_logins(char *text);

/* Copies a URL, a path or the name of a remote, and returns `out`. What does not fit is cut off. */
const char *st_git_url_without_login(const char *url, char *out, size_t size);

#endif
