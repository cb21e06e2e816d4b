//! Contract tests of the store: serialisability, deduplication, expiry, equality of replicas and the on-disk format.

#[cfg(test)]
mod audit;
#[cfg(test)]
mod consistency;
#[cfg(test)]
mod dedup;
#[cfg(test)]
mod expiry;
#[cfg(test)]
mod golden;
#[cfg(test)]
mod keys;
#[cfg(test)]
mod late_index;
#[cfg(test)]
mod limits;
#[cfg(test)]
mod model;
#[cfg(test)]
mod observer;
#[cfg(test)]
mod poison;
#[cfg(test)]
mod reading;
#[cfg(test)]
mod replica;
#[cfg(test)]
mod script;
#[cfg(test)]
mod serialisable;
#[cfg(test)]
mod simulation;
#[cfg(test)]
mod tables;
#[cfg(test)]
mod writing;
