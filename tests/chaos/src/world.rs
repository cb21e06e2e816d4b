//! A cluster in the fault lab, with the clients and users of the workload.

use std::collections::BTreeSet;
use std::net::SocketAddr;
use std::path::PathBuf;
use std::time::Duration;

use anyhow::{Context as _, Result};
use serde_json::json;
use woad_test_authenticator::App;
use woad_tests::{
    Application, Browser, Client, Cluster, Endpoint, Kind, Middle, Node, PASSWORD, Person, Realm, Scim, Service, Site,
};

use crate::field::disk::Disk;
use crate::field::{Field, LAB};
use crate::monitor::Monitor;
use crate::traffic::{Parties, Place, SCOPE};

/// A client gives up on a request after this time, and its outcome is then unknown.
const PATIENCE: Duration = Duration::from_secs(2);
/// The number of signed-in users: one for each part of the workload that needs one.
const PEOPLE: usize = 4;
/// A snapshot is built after this many bytes of log, so that snapshots, purges and installs happen all the time.
const SNAPSHOT_BYTES: u64 = 128 * 1024;

/// The kind of cluster that a scenario needs.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Stage {
    /// Three nodes, shared with other scenarios.
    Three,
    /// Three nodes and a spare one.
    Spare,
    Five,
    /// Three nodes whose peer traffic passes through proxies.
    Between,
    /// Three nodes for one scenario only, whose changes to them are not undone.
    Alone,
    /// Three nodes for one scenario only, started with the last release's binary.
    Released,
}

impl Stage {
    const fn nodes(self) -> (usize, usize) {
        match self {
            Self::Three | Self::Between | Self::Alone | Self::Released => (3, 3),
            Self::Spare => (3, 4),
            Self::Five => (5, 5),
        }
    }

    /// Returns whether the cluster serves only one scenario.
    pub(crate) const fn is_used_once(self) -> bool {
        matches!(self, Self::Alone | Self::Released)
    }
}

/// Returns the path of the last release's binary, if `scripts/released.sh` has built it and `WOAD_RELEASED_PROGRAM`
/// points to it.
pub(crate) fn released_program() -> Option<PathBuf> {
    std::env::var_os("WOAD_RELEASED_PROGRAM").map(PathBuf::from).filter(|program| program.is_file())
}

/// Starts a proxy in front of each node's peer listener.
async fn between(sites: &mut [Site]) -> Result<Vec<Middle>> {
    let folders: Vec<PathBuf> = sites.iter().filter_map(|site| site.data.clone()).collect();
    let mut middles = Vec::new();
    for (site, own) in sites.iter_mut().zip(&folders) {
        let address = SocketAddr::new(LAB.into(), site.peer.port() + 1000 + u16::try_from(middles.len())? * 100);
        site.advertise = Some(address);
        middles.push(Middle::open(address, site.peer, own.clone(), folders.clone()).await?);
    }
    Ok(middles)
}

/// A cluster with its realm, clients and users.
pub(crate) struct World {
    pub(crate) cluster: Cluster,
    pub(crate) disks: Vec<Disk>,
    pub(crate) monitor: Monitor,
    /// The peer proxies, indexed by the node that they are in front of.
    pub(crate) middles: Vec<Middle>,
    pub(crate) realm: Realm,
    pub(crate) client: Client,
    scim: Scim,
    public: Application,
    confidential: Application,
    service: Service,
    people: Vec<(Person, Browser)>,
    with_app: Option<(Person, App)>,
    /// The user names that may exist, for the check of I2.
    pub(crate) names: BTreeSet<String>,
    runs: usize,
}

impl World {
    /// Starts the nodes, and creates the realm, clients and users that the workload needs.
    pub(crate) async fn make(field: &Field, stage: Stage, environment: &[(String, String)]) -> Result<Self> {
        let (running, all) = stage.nodes();
        let (mut sites, disks) = field.sites(all, environment)?;
        for site in &mut sites {
            site.node = format!("debug_snapshot_bytes = {SNAPSHOT_BYTES}");
            site.program = (stage == Stage::Released).then(released_program).flatten();
        }
        let middles = if stage == Stage::Between { between(&mut sites).await? } else { Vec::new() };
        let mut cluster = Cluster::at(sites, running, field.folder()).await?;
        cluster.show_complaints_only();
        let realm = cluster.realm(0, json!({})).await?;
        // Use the node that created the realm: a deliberate bug in reads must fail a scenario, not its set-up.
        let client = cluster.client(0, &realm, "program").await?;
        let admin = &cluster.node(0)?.admin;
        let provisioner = Scim::client(admin, &realm).await?;
        let public = Application::register(admin, &realm, "terminal", Kind::Public).await?;
        let confidential = Application::register(admin, &realm, "portal", Kind::Confidential).await?;
        let service = Service::create(admin, &realm, "transfers").await?;
        for secret in [&provisioner.secret, &confidential.client.secret, PASSWORD] {
            cluster.secret(secret);
        }
        let scim = Scim::connect(&cluster.node(0)?.https, &provisioner).await?;
        let ends: Vec<Endpoint> = cluster.nodes.iter().take(running).map(|node| node.https.clone()).collect();
        let mut people = Vec::new();
        for number in 0..PEOPLE {
            let person = Person::create(admin, &realm, &format!("person{number}")).await?;
            let mut browser = Browser::new(&ends, &realm.issuer);
            public.code(&mut browser, &person, SCOPE).await?;
            confidential.code(&mut browser, &person, SCOPE).await?;
            people.push((person, browser));
        }
        let careful = Person::create(admin, &realm, "careful").await?;
        let mut browser = Browser::new(&ends, &realm.issuer);
        public.code(&mut browser, &careful, SCOPE).await?;
        let names = people.iter().map(|(person, _)| person).chain([&careful]).map(|it| it.user_name.clone()).collect();
        let with_app = crate::traffic::add_app(&mut browser).await?.map(|app| (careful, app));
        let monitor = Monitor::start(&cluster.nodes);
        Ok(Self {
            cluster,
            disks,
            monitor,
            middles,
            realm,
            client,
            scim,
            public,
            confidential,
            service,
            people,
            with_app,
            names,
            runs: 0,
        })
    }

    /// Returns the participants for a new run of the workload against the running nodes.
    pub(crate) fn parties(&mut self) -> Result<Parties> {
        self.runs += 1;
        let authority = self.cluster.authority.pem().to_owned();
        let serving = self.cluster.running();
        let mut places = Vec::new();
        for place in serving {
            let node = self.cluster.node(place)?;
            let https = Endpoint::with_patience(node.https_address, &authority, PATIENCE)?;
            let scim = self.scim.at(&https);
            places.push(Place { number: place, https, scim });
        }
        let ends: Vec<Endpoint> = places.iter().map(|place| place.https.clone()).collect();
        let people = self.people.iter().map(|(person, browser)| (person.clone(), browser.among(&ends))).collect();
        Ok(Parties {
            places,
            realm: self.realm.clone(),
            client: self.client.clone(),
            public: self.public.clone(),
            confidential: self.confidential.clone(),
            service: self.service.clone(),
            people,
            with_app: self.with_app.clone(),
            run: self.runs,
        })
    }

    /// Returns the indices of the running nodes.
    pub(crate) fn running(&mut self) -> Vec<usize> {
        self.cluster.running()
    }

    /// Returns the index of the leader.
    pub(crate) async fn leader(&mut self) -> Result<usize> {
        let running = self.running();
        self.cluster.leader(&running).await
    }

    /// Returns the index of a follower.
    pub(crate) async fn follower(&mut self) -> Result<usize> {
        let leader = self.leader().await?;
        self.running().into_iter().find(|place| *place != leader).context("no follower")
    }

    pub(crate) fn node(&self, place: usize) -> Result<&Node> {
        self.cluster.node(place)
    }

    pub(crate) fn disk(&self, place: usize) -> Result<&Disk> {
        self.disks.get(place).context("no such disk")
    }
}
