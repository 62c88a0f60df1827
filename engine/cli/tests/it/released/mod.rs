//! Files of other releases. Several releases called themselves 0.1.0, so their commit follows the version.

mod newer;
mod upgrade;
mod v0_1_0_2718534;
mod v0_1_0_b510a86a;
mod v0_1_0_f5be279c;
mod v0_2_0_02971a1e;
mod v0_3_0_9ac8f363;
