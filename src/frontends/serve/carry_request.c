/* carry_request.c - see carry_request.h. */
#include "frontends/serve/carry_request.h"

#ifdef HAVE_LIBCURL
#include "actions/remote/remote_post.h"
#include "base/os/http_response.h"

#include <curl/curl.h>
#include <stdio.h>
#include <stdlib.h>

/* No pipe holds more. */
#define CONFIG_SIZE_MAX 65536

/* Removes the quotes and the backslashes of a value, in place. */
static const char *unquoted(char *quoted)
{
    char *end = quoted;
    for (const char *p = quoted + 1; *p != '\0' && *p != '"'; p++) {
        if (*p == '\\' && p[1] != '\0')
            p++;
        *end++ = *p;
    }
    *end = '\0';
    return quoted;
}

/* If libcurl cannot check a pin, nothing must be sent. So each error counts. */
static CURLcode set_option(CURL *curl, char *line, struct curl_slist **headers)
{
    static const struct {
        const char *name;
        CURLoption option;
    } texts[] = {{"url", CURLOPT_URL},
                 {"noproxy", CURLOPT_NOPROXY},
                 {"cacert", CURLOPT_CAINFO},
                 {"pinnedpubkey", CURLOPT_PINNEDPUBLICKEY}};

    if (strcmp(line, "insecure") == 0) {
        curl_easy_setopt(curl, CURLOPT_SSL_VERIFYHOST, 0L);
        return curl_easy_setopt(curl, CURLOPT_SSL_VERIFYPEER, 0L);
    }

    char *quote = strchr(line, '"');
    const char *value = quote != NULL ? unquoted(quote) : "";
    const char *name = strsep(&line, " ");
    if (strcmp(name, "header") == 0) {
        *headers = curl_slist_append(*headers, value);
        return *headers != NULL ? CURLE_OK : CURLE_OUT_OF_MEMORY;
    }

    for (size_t i = 0; i < sizeof texts / sizeof texts[0]; i++)
        if (strcmp(name, texts[i].name) == 0)
            return curl_easy_setopt(curl, texts[i].option, value);
    return CURLE_FAILED_INIT;
}

/* A sandbox with a proxy of its own names its roots in one of these. The program curl reads them, but
 * libcurl does not. */
static void take_roots_from_environment(CURL *curl)
{
    const char *file = getenv("CURL_CA_BUNDLE");
    if (file == NULL)
        file = getenv("SSL_CERT_FILE");
    if (file != NULL && file[0] != '\0')
        curl_easy_setopt(curl, CURLOPT_CAINFO, file);
}

static CURLcode carry(CURL *curl, char *config, struct st_str body)
{
    take_roots_from_environment(curl);

    struct curl_slist *headers = NULL;
    CURLcode code = CURLE_OK;
    while (code == CURLE_OK && config != NULL && *config != '\0')
        code = set_option(curl, strsep(&config, "\n"), &headers);

    curl_easy_setopt(curl, CURLOPT_HTTPHEADER, headers);
    curl_easy_setopt(curl, CURLOPT_POSTFIELDSIZE, (long)body.n);
    curl_easy_setopt(curl, CURLOPT_POSTFIELDS, body.p);
    if (code == CURLE_OK)
        code = curl_easy_perform(curl);
    curl_slist_free_all(headers);

    long status = 0;
    curl_easy_getinfo(curl, CURLINFO_RESPONSE_CODE, &status);
    (void)printf("%03ld", status);
    return code;
}

bool carry_main(int argc, char **argv, int *status)
{
    if (argc != 3 || strcmp(argv[1], REMOTE_CARRY) != 0)
        return false;

    size_t body_size = 0;
    char *config = st_file_read(argv[2], CONFIG_SIZE_MAX, NULL);
    char *body = st_file_read(NULL, ST_HTTP_RESPONSE_SIZE_MAX, &body_size);
    CURL *curl = curl_easy_init();

    CURLcode code = CURLE_FAILED_INIT;
    if (config != NULL && body != NULL && curl != NULL)
        code = carry(curl, config, (struct st_str){body, body_size});
    if (code != CURLE_OK)
        (void)fprintf(stderr, "%s\n", curl_easy_strerror(code));

    curl_easy_cleanup(curl);
    free(body);
    free(config);
    *status = (int)code;
    return true;
}

#else
bool carry_main(int argc, char **argv, int *status)
{
    (void)argc;
    (void)argv;
    *status = 0;
    return false;
}
#endif
