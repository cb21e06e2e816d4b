//! Creates, updates and lists users over SCIM at a follower.

use std::cell::Cell;
use std::path::Path;

use anyhow::ensure;
use bytes::Bytes;
use http::StatusCode;
use serde_json::json;

use super::Earlier;
use crate::load::{self, Ask, Call, Once, Rates, Repeat};
use crate::measure::{READERS, RUNS, TIMES};
use crate::report::{Report, Row};
use crate::scim::{self, Provisioner};
use crate::world::Cluster;

/// The number of users that exist before the first run, and that each run creates or updates.
const PEOPLE: usize = 300;
/// The number of concurrent requests.
const IN_FLIGHT: usize = 32;

/// The SCIM operation to measure.
#[derive(Clone, Copy, Debug)]
enum Does {
    Makes,
    Changes,
    Lists,
}

/// A SCIM client that drives a follower of a three-node cluster.
struct Side {
    by: Provisioner,
    call: Call,
    people: Vec<Ask>,
    changes: Cell<usize>,
}

impl Side {
    async fn new(cluster: &Cluster) -> anyhow::Result<Self> {
        let by = Provisioner::register(cluster).await?;
        let [follower, _] = cluster.followers()?;
        let call = by.call([follower], cluster)?;
        load::run(&call, IN_FLIGHT, &by.creates(PEOPLE)).await?;
        let people = scim::by_id(&call, &scim::lookups(PEOPLE)).await?;
        ensure!(people.len() > IN_FLIGHT, "too few users: two requests would update the same user concurrently");
        Ok(Self { by, call, people, changes: Cell::new(0) })
    }

    /// Builds a workload that gives users display names that they do not have yet.
    fn changes(&self) -> Once {
        let change = |person: &Ask| {
            let name = format!("Changed {}", self.changes.replace(self.changes.get() + 1));
            let operations = json!([{"op": "replace", "path": "displayName", "value": name}]);
            let body = json!({
                "schemas": ["urn:ietf:params:scim:api:messages:2.0:PatchOp"],
                "Operations": operations,
            });
            person.patch(Bytes::from(body.to_string()))
        };
        Once::new(self.people.iter().cycle().take(PEOPLE).map(change).collect(), StatusCode::OK)
    }

    async fn run(&self, does: Does) -> anyhow::Result<load::Rate> {
        let (_, long) = TIMES;
        match does {
            Does::Makes => load::run(&self.call, IN_FLIGHT, &self.by.creates(PEOPLE)).await,
            Does::Changes => load::run(&self.call, IN_FLIGHT, &self.changes()).await,
            Does::Lists => {
                let page = [Ask::get(scim::listed("cursor="))];
                load::run(&self.call, READERS, &Repeat::new(&page, long, "\"nextCursor\":")).await
            }
        }
    }
}

pub(super) async fn run(earlier: Earlier<'_>, folder: &Path, report: &mut Report) -> anyhow::Result<()> {
    let ours = Cluster::form(folder).await?;
    let theirs = Cluster::form_by(Some(&earlier.programs.join("woad")), folder).await?;
    let sides = (Side::new(&ours).await?, Side::new(&theirs).await?);
    for (does, what) in [
        (Does::Makes, "person made, 32 in flight"),
        (Does::Changes, "person changed, 32 in flight"),
        (Does::Lists, "page of 100 by cursor, 32 clients"),
    ] {
        let (mut own, mut before) = (Rates::default(), Rates::default());
        for _ in 0..RUNS {
            own.add(sides.0.run(does).await?);
            before.add(sides.1.run(does).await?);
        }
        report.add(Row::rates(format!("SCIM: {what}, follower of three"), &own)?.against(
            earlier.name,
            &before,
            &own,
        )?);
    }
    ours.processes.stop().await?;
    theirs.processes.stop().await
}
