//! Refresh token families, created as a client creates them: a signed-in user, an authorization code, and its
//! redemption.

use std::cell::{Cell, RefCell};
use std::net::Ipv4Addr;

use anyhow::ensure;
use futures::stream::{self, StreamExt as _, TryStreamExt as _};
use woad_tests::{Application, Person};

use crate::world::{self, Browser, Cluster, browser};

/// The number of concurrent sign-ins. Password hashing saturates the machine.
const SIGN_INS: usize = 6;
const FLOWS: usize = 64;
/// The number of families that a node keeps per user and client; a further one evicts the oldest.
pub(crate) const MOST_OF_A_PERSON: usize = 100;

/// Signs all users in, spread evenly over the nodes.
pub(crate) async fn sign_in(cluster: &Cluster, people: &[Person]) -> anyhow::Result<Vec<Browser>> {
    let places = people.iter().zip(cluster.nodes().iter().cycle()).zip(1_u32..);
    let browsers = stream::iter(places).map(async |((person, node), number)| {
        // Give each user a separate source address, as real users have.
        let from = Ipv4Addr::from_bits(Ipv4Addr::new(127, 2, 0, 0).to_bits() + number);
        let mut browser = browser(node, from, &cluster.realm);
        world::sign_in(&mut browser, person).await?;
        browser.transport.rest();
        anyhow::Ok(browser)
    });
    browsers.buffered(SIGN_INS).try_collect().await
}

/// The live families of one client, represented by their current refresh tokens.
pub(crate) struct Families {
    pub(crate) application: Application,
    pub(crate) tokens: RefCell<Vec<String>>,
    /// The number of runs so far, so that each run starts at a different family.
    pub(crate) runs: Cell<usize>,
}

impl Families {
    /// Creates an empty set.
    pub(crate) const fn new(application: Application) -> Self {
        Self { application, tokens: RefCell::new(Vec::new()), runs: Cell::new(0) }
    }

    pub(crate) fn count(&self) -> usize {
        self.tokens.borrow().len()
    }

    /// Creates families until there are at least `count`, with the same number for each user.
    pub(crate) async fn grow(&self, browsers: &mut [Browser], count: usize) -> anyhow::Result<()> {
        let (have, each) = (self.count() / browsers.len(), count.div_ceil(browsers.len()));
        ensure!(each <= MOST_OF_A_PERSON, "{each} families per user is too many: more users are needed");
        self.begin(browsers, each - have.min(each)).await
    }

    /// Creates this many families for each user.
    pub(crate) async fn begin(&self, browsers: &mut [Browser], each: usize) -> anyhow::Result<()> {
        stream::iter(browsers.iter_mut().map(anyhow::Ok))
            .try_for_each_concurrent(FLOWS, async |browser| {
                for _ in 0..each {
                    let tokens = world::tokens(&self.application, browser).await?;
                    self.tokens.borrow_mut().push(tokens.refresh);
                }
                browser.transport.rest();
                Ok(())
            })
            .await
    }
}
