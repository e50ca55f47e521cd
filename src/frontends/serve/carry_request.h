/* carry_request.h - strata-serve posts a request for `strata`; actions/remote/remote_post.h says how. */
#ifndef ST_SERVE_CARRY_REQUEST_H
#define ST_SERVE_CARRY_REQUEST_H

#include <stdbool.h>

/* False: the arguments ask for something else, or this build has no libcurl. */
bool carry_main(int argc, char **argv, int *status);

#endif
