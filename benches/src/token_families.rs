//! Refresh token families, created as a client creates them: a signed-in user, an authorization code, and its
//! redemption.

use std::cell::{Cell, RefCell};
use std::net::Ipv4Addr;

use anyhow::ensure;
use futures::stream::{self, StreamExt as _, TryStreamExt as _};
use woad_tests::{TestApplication, TestUser};

use crate::harness::{self, BenchCluster, Browser, open_browser};

/// The number of concurrent sign-ins. Password hashing saturates the machine.
const CONCURRENT_SIGN_INS: usize = 6;
const CONCURRENT_FLOWS: usize = 64;
/// The number of families that a node keeps per user and client; a further one evicts the oldest.
pub(crate) const MAX_FAMILIES_PER_USER: usize = 100;

/// Signs all users in, spread evenly over the nodes.
pub(crate) async fn sign_in_all(cluster: &BenchCluster, users: &[TestUser]) -> anyhow::Result<Vec<Browser>> {
    let assignments = users.iter().zip(cluster.nodes().iter().cycle()).zip(1_u32..);
    let browsers = stream::iter(assignments).map(async |((user, node), number)| {
        // Give each user a separate source address, as real users have.
        let from = Ipv4Addr::from_bits(Ipv4Addr::new(127, 2, 0, 0).to_bits() + number);
        let mut browser = open_browser(node, from, &cluster.realm);
        harness::sign_in(&mut browser, user).await?;
        browser.transport.disconnect();
        anyhow::Ok(browser)
    });
    browsers.buffered(CONCURRENT_SIGN_INS).try_collect().await
}

/// The live families of one client, represented by their current refresh tokens.
pub(crate) struct RefreshFamilies {
    pub(crate) client: TestApplication,
    pub(crate) tokens: RefCell<Vec<String>>,
    /// The number of runs so far, so that each run starts at a different family.
    pub(crate) runs: Cell<usize>,
}

impl RefreshFamilies {
    /// Creates an empty set.
    pub(crate) const fn new(client: TestApplication) -> Self {
        Self { client, tokens: RefCell::new(Vec::new()), runs: Cell::new(0) }
    }

    pub(crate) fn count(&self) -> usize {
        self.tokens.borrow().len()
    }

    /// Creates families until there are at least `count`, with the same number for each user.
    pub(crate) async fn grow_to(&self, browsers: &mut [Browser], count: usize) -> anyhow::Result<()> {
        let existing = self.count() / browsers.len();
        let per_user = count.div_ceil(browsers.len());
        ensure!(per_user <= MAX_FAMILIES_PER_USER, "{per_user} families per user is too many: more users are needed");
        self.create_per_user(browsers, per_user - existing.min(per_user)).await
    }

    /// Creates this many families for each user.
    pub(crate) async fn create_per_user(&self, browsers: &mut [Browser], per_user: usize) -> anyhow::Result<()> {
        stream::iter(browsers.iter_mut().map(anyhow::Ok))
            .try_for_each_concurrent(CONCURRENT_FLOWS, async |browser| {
                for _ in 0..per_user {
                    let tokens = harness::obtain_tokens(&self.client, browser).await?;
                    self.tokens.borrow_mut().push(tokens.refresh_token);
                }
                browser.transport.disconnect();
                Ok(())
            })
            .await
    }
}
