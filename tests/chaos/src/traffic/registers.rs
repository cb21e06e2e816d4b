//! Clients that write and read one user's display name at all nodes concurrently, which produces histories for the
//! linearizability checker.

use std::sync::atomic::Ordering;
use std::time::Duration;

use anyhow::{Context as _, Result};
use http::Method;
use serde_json::{Value, json};

use super::provisioning::{build_scim_user, parse_resource_id};
use super::{NodeEndpoints, Worker, timed};
use crate::oracle::linearizable::{MAX_OPERATIONS, RegisterOp};
use crate::oracle::{TimeInterval, WriteOutcome};

const PAUSE: Duration = Duration::from_millis(25);
/// The number of registers in use at a time. The client of every node uses all of them.
const REGISTERS: usize = 2;
const PATCH_SCHEMA: &str = "urn:ietf:params:scim:api:messages:2.0:PatchOp";

impl Worker {
    pub(super) async fn access_registers(self, node: usize) {
        let Ok(target) = self.node(node) else { return };
        for number in 0_u32.. {
            if !self.sleep_unless_stopped(PAUSE).await {
                return;
            }
            let slot = usize::try_from(number).unwrap_or_default() % REGISTERS;
            let Some(register) = self.find_or_create_register(target, slot).await else { continue };
            // Each value is used by only one write.
            let value = 1 + number * 16 + u32::try_from(node).unwrap_or_default();
            let operation = if number % 4 < 2 {
                self.write_register(target, &register, value).await
            } else {
                self.read_register(target, &register).await
            };
            if let (Some(access), Some((_, accesses))) =
                (operation, self.recorder.lock().registers.iter_mut().find(|(id, _)| *id == register))
            {
                accesses.push(access);
            }
        }
    }

    /// Returns the ID of the register in a slot. Creates a new register if the slot has none, or its history is full.
    async fn find_or_create_register(&self, target: &NodeEndpoints, slot: usize) -> Option<String> {
        {
            let records = self.recorder.lock();
            let open: Vec<&String> = records
                .registers
                .iter()
                .filter(|(_, accesses)| accesses.len() < MAX_OPERATIONS)
                .map(|(id, _)| id)
                .collect();
            if let Some(id) = open.get(slot) {
                return Some((*id).clone());
            }
        }
        let name = format!(
            "r{}-{}-{}",
            self.participants.run_number,
            target.index,
            self.name_counter.fetch_add(1, Ordering::Relaxed)
        );
        let (interval, response) =
            timed(target.scim.send(Method::POST, "/Users", Some(&build_scim_user(&name, "v0")))).await;
        let outcome = self.recorder.record_write(target.index, interval, &response);
        let id = parse_resource_id(&response);
        let mut records = self.recorder.lock();
        // The user may exist although the response was lost.
        records.creations_by_name.entry(name).or_default().push((interval, outcome, id.clone()));
        let id = id?;
        (outcome == WriteOutcome::Succeeded).then(|| records.registers.push((id.clone(), Vec::new())));
        Some(id)
    }

    async fn write_register(&self, target: &NodeEndpoints, id: &str, value: u32) -> Option<(TimeInterval, RegisterOp)> {
        let operation = json!({"op": "replace", "path": "displayName", "value": format!("v{value}")});
        let body = json!({"schemas": [PATCH_SCHEMA], "Operations": [operation]});
        let (interval, response) = timed(target.scim.send(Method::PATCH, &format!("/Users/{id}"), Some(&body))).await;
        Some((interval, RegisterOp::Write(value, self.recorder.record_write(target.index, interval, &response))))
    }

    async fn read_register(&self, target: &NodeEndpoints, id: &str) -> Option<(TimeInterval, RegisterOp)> {
        let (interval, response) = timed(target.scim.send(Method::GET, &format!("/Users/{id}"), None)).await;
        self.recorder.record_read(&response);
        Some((
            interval,
            RegisterOp::Read(parse_register_value(&response.ok()?.expect_status(200).ok()?.json().ok()?).ok()?),
        ))
    }
}

/// Parses the value of a register from its SCIM resource.
fn parse_register_value(resource: &Value) -> Result<u32> {
    let text = resource.get("displayName").and_then(Value::as_str).context("no displayName")?;
    text.strip_prefix('v')
        .and_then(|digits| digits.parse().ok())
        .with_context(|| format!("not a register value: {text}"))
}
