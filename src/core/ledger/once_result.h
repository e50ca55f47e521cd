/*
 * once_result.h - the result of an operation that `strata once` has run. It is one line and two texts:
 *
 *   strata-result 1 exit=N out=BYTES err=BYTES cut=0|1\n <standard output> <standard error>
 */
#ifndef ST_ONCE_RESULT_H
#define ST_ONCE_RESULT_H

#define ST_ONCE_RESULT_OPENING "strata-result 1 exit="

#endif
