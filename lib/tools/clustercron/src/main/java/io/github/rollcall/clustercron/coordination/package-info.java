/** The rules above both stores: whether a job runs, how its runs are recorded, and which state follows from the records. */
package io.github.rollcall.clustercron.coordination;
