package io.github.rollcall.lbmanager.campaign;

/** Takes one safeguard away from lbmanager, to show that a campaign notices the result. */
enum Defect {
    /** lbmanager works as it is shipped. */
    NONE,
    /** Before a removal, lbmanager gets the keys as its watch last saw them instead of the current keys. */
    TRUSTS_ITS_WATCH,
    /** lbmanager's clock runs so fast that it does not wait until AWS's reads show the latest change. */
    TRUSTS_LAGGING_READS,

    /** lbmanager does not learn that its watch was interrupted. */
    IGNORES_GAPS
}
