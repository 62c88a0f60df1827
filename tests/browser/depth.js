// The switch between the quick and the thorough run.

export const isThorough = process.env.LABKIT_THOROUGH === "1";

/** The options of a test that the quick run leaves out. */
export const THOROUGH = { skip: !isThorough && "only with --thorough" };
