/*
 * node.c - the service's exchange without the rest of a cluster, on 127.0.0.1.
 *
 *   node NAME TREE STATE KEYS
 *
 * Prints its port. Then it answers each line of its input with one line:
 *
 *   peers NAME=ADDRESS...    sets the list
 *   state NAME               CONNECTED CURRENT PROBLEM
 */
#include "base/os/this_process.h"
#include "frontends/serve/exchange/exchange.h"

#include <curl/curl.h>
#include <stdlib.h>

#define PEERS_MAX 16

static void obey(struct exchange *x, char *line)
{
    struct exchange_peer peers[PEERS_MAX];
    struct exchange_peer_state state = {0};
    size_t count = 0;
    if (strcmp(strsep(&line, " "), "state") == 0) {
        (void)exchange_peer_state(x, line, &state);
    } else {
        for (; line != NULL && count < PEERS_MAX; count++) {
            peers[count].name = strsep(&line, "=");
            peers[count].address = strsep(&line, " ");
        }
        exchange_set_peers(x, peers, count);
    }
    printf("%d %d %s\n", state.connected, state.current, state.problem);
}

int main(int argc, char **argv)
{
    char line[1024];
    struct st_fault fault;
    ST_ASSERT(argc == 5 && curl_global_init(CURL_GLOBAL_DEFAULT) == CURLE_OK);
    st_end_on_closed_pipe(false);
    struct st_pathname authority = st_path_in(argv[4], "ca.crt");
    struct st_pathname certificate = st_path_in(argv[4], "%s.crt", argv[1]);
    struct st_pathname key = st_path_in(argv[4], "%s.key", argv[1]);
    struct peer_keys keys = {
        .certificate = certificate.text, .key = key.text, .authority = authority.text};
    uint16_t port = 0;
    struct exchange *x = exchange_start(argv[1], argv[2], argv[3], &keys);
    struct peer_route route = exchange_route(x);
    if (peer_server_start("127.0.0.1", &port, &keys, &route, 1, &fault) == NULL) {
        puts(fault.message);
        return 1;
    }
    printf("%u\n", port);
    while (fflush(stdout) == 0 && fgets(line, sizeof line, stdin) != NULL) {
        line[strcspn(line, "\n")] = '\0';
        obey(x, line);
    }
    _Exit(0);
}
