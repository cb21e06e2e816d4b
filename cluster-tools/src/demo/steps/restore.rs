//! Demo step: all data is destroyed and restored from a backup. Users can sign in again, and earlier tokens remain
//! valid.

use std::ffi::OsStr;
use std::fs::{self, DirBuilder};
use std::os::unix::fs::DirBuilderExt as _;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::{Duration, Instant};

use serde_json::Value;
use woad_backup::{Address, Target};

use super::revoke::{self, DeadToken};
use super::{Credentials, Loaded, form, voms};
use crate::commands::backup::{Made, make};
use crate::demo::fault::Fault;
use crate::demo::oauth;
use crate::demo::people::PEOPLE;
use crate::demo::person;
use crate::demo::report::Report;
use crate::demo::scim;
use crate::demo::site::Site;
use crate::demo::verify::Verifier;
use crate::demo::world::World;
use crate::import::records::Progress;
use crate::units;

/// Time limit for a restored node to start. It already has all its data, so it need not catch up.
const STARTS: Duration = Duration::from_secs(30);

/// A token issued before the data loss.
struct OldToken {
    text: String,
    issued: Instant,
}

pub(super) async fn run(
    world: &mut World,
    credentials: &Credentials,
    loaded: &Loaded,
    revoked: &DeadToken,
    report: &Report,
) -> Result<(), Fault> {
    let roles = world.roles().await?;
    let token = oauth::token(&roles.first, credentials).await?;
    report.exchange(&roles.first, "POST /token", "a token", token.took);
    let old = OldToken { text: token.value, issued: Instant::now() };
    let backups = world.path().join("backups");
    let made = back_up(&roles.second, &backups, report).await?;
    let (size, took) = (units::bytes(made.backup.sealed_bytes), made.took.as_secs_f64());
    report.told(&format!(
        "Node {} created a backup: {size}, {took:.1} s. Now all nodes are killed, and their data is deleted.",
        roles.second.number
    ));

    destroy(world, report).await?;
    let began = Instant::now();
    restore(world, &backups, report).await?;
    let serves = began.elapsed().as_secs_f64();
    form::gather(world, report).await?;
    let whole = began.elapsed().as_secs_f64();
    world.learn_numbers().await;
    let numbers: Vec<String> = world.sites.iter().map(|site| site.id().to_string()).collect();
    report.told(&format!("One node is serving again after {serves:.1} s, all three after {whole:.1} s."));
    report.told(&format!("They are nodes {} of the new cluster, because node IDs are never reused.", numbers.join(", ")));

    old_tokens_go_on(world, credentials, &old, revoked, report).await?;
    sign_in(world, loaded, report).await?;
    let site = world.roles().await?.second;
    voms::proxy(world, &site, report).await?;
    report.told(&format!(
        "{} signs in and gets a proxy again, and a token from before the data loss is still valid on every node.",
        loaded.alice.name
    ));
    Ok(())
}

async fn back_up(site: &Site, folder: &Path, report: &Report) -> Result<Made, Fault> {
    let file = |source| Fault::File { path: folder.to_owned(), source };
    DirBuilder::new().mode(0o700).create(folder).map_err(file)?;
    let target = Target::open(&Address::Folder(folder.to_owned()), None);
    let target = target.map_err(|error| Fault::NotHeld(error.to_string()))?;
    let made = make(site.administration(), &target, Vec::new(), &Progress::Hidden).await;
    let made = made.map_err(|failure| Fault::Admin { number: site.number, failure: Box::new(failure) })?;
    let answer = format!("{} records, in {} of {}", made.records, made.backup.manifest.name, folder.display());
    report.exchange(site, "POST /v1/backups", &answer, made.took);
    Ok(made)
}

async fn destroy(world: &mut World, report: &Report) -> Result<(), Fault> {
    let started = Instant::now();
    for site in world.sites.clone() {
        world.processes.kill(site.number).await?;
        fs::remove_dir_all(site.data()).map_err(|source| Fault::File { path: site.data(), source })?;
    }
    report.event("SIGKILL to all nodes; their data directories are deleted", started.elapsed());
    Ok(())
}

/// Restores the first node of a new cluster, and waits until it is ready.
async fn restore(world: &mut World, backups: &Path, report: &Report) -> Result<(), Fault> {
    let Some(site) = world.sites.first().cloned() else { return Ok(()) };
    let (bundle, fresh) = (world.bundle(), PathBuf::from(format!("{}.new", world.bundle().display())));
    let started = Instant::now();
    let options: [&OsStr; 7] = [
        "--from".as_ref(),
        backups.as_ref(),
        "--bundle".as_ref(),
        bundle.as_ref(),
        "--new-bundle".as_ref(),
        fresh.as_ref(),
        "--yes".as_ref(),
    ];
    let told = world.processes.command(&site, "restore", &options).await?;
    report.event("woad restore, for node 1:", started.elapsed());
    told.lines().filter(|line| !line.is_empty()).for_each(|line| report.line(&format!("             {line}")));
    // The new bundle opens the backups of both clusters.
    fs::rename(&fresh, &bundle).map_err(|source| Fault::File { path: bundle, source })?;

    let started = Instant::now();
    let pid = world.processes.start(&site)?;
    report.waiting("node 1 is ready", world.ready(&site, STARTS)).await?;
    report.event(&format!("node 1 started with the restored data (pid {pid}) and is ready"), started.elapsed());
    Ok(())
}

async fn old_tokens_go_on(
    world: &World,
    credentials: &Credentials,
    old: &OldToken,
    revoked: &DeadToken,
    report: &Report,
) -> Result<(), Fault> {
    for site in &world.sites {
        let keys = oauth::document(site, "/jwk").await?;
        let verifier = Verifier::new(keys.value, credentials)?;
        verifier.verify_older(site.number, &old.text, old.issued.elapsed())?;
        report.exchange(site, "GET /jwk", "the keys that verify the old token", keys.took);
        let active = oauth::active(site, credentials, &old.text).await?;
        if !active.value {
            return Err(Fault::NotHeld(format!("node {} reports a token from before the data loss as inactive", site.number)));
        }
        report.exchange(site, "POST /introspect", "active", active.took);
        revoke::inactive(site, credentials, &revoked.0, report).await?;
    }
    Ok(())
}

async fn sign_in(world: &World, loaded: &Loaded, report: &Report) -> Result<(), Fault> {
    let roles = world.roles().await?;
    let (site, other): (&Arc<Site>, &Arc<Site>) = (&roles.first, &roles.second);
    let (client, alice) = (&loaded.application, &loaded.alice);
    let signed_in = person::sign_in(site, client, alice).await?;
    let (code, verifier, seen) = signed_in.value;
    report.exchange(site, &seen.join(", "), &format!("{} signs in and consents; an authorization code", alice.name), signed_in.took);
    let tokens = person::exchange(other, client, (&code, &verifier)).await?;
    report.exchange(other, "POST /token (code, PKCE)", "access, refresh and ID token", tokens.took);
    let who = person::userinfo(site, &tokens.value.access).await?;
    let name = who.value.as_ref().and_then(|info| info.get("preferred_username")).and_then(Value::as_str);
    if name != Some(&alice.name) {
        return Err(Fault::NotHeld(format!("node {} identifies {} as a different user", site.number, alice.name)));
    }
    report.exchange(site, "GET /userinfo", &alice.name, who.took);
    let console = person::console(other, &loaded.administrator).await?;
    let opened = format!("{} opens the admin console", loaded.administrator.name);
    report.exchange(other, &console.value.join(", "), &opened, console.took);
    // This token also predates the data loss.
    let counted = scim::people(other, &loaded.admin_token).await?;
    if counted.value != PEOPLE {
        return Err(Fault::NotHeld(format!("there are {} users after the restore", counted.value)));
    }
    report.exchange(other, scim::WHAT, &format!("{PEOPLE} users"), counted.took);
    Ok(())
}
