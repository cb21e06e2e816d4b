//! F53: HTTP/2 frames that are cheap to send. Each flood gets its connection closed, and the node's memory use does not
//! grow.

use anyhow::{Result, ensure};
use woad_tests::HOST;
use woad_tests::raw_connection::RawConnection;

use crate::fixture::Fixture;

const PREFACE: &[u8] = b"PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n";
const DATA: u8 = 0;
const HEADERS: u8 = 1;
const RST_STREAM: u8 = 3;
const SETTINGS: u8 = 4;
const PING: u8 = 6;
const WINDOW_UPDATE: u8 = 8;
const CONTINUATION: u8 = 9;
const END_STREAM: u8 = 1;
const END_HEADERS: u8 = 4;
const FRAMES_PER_FLOOD: u32 = 20_000;
/// The number of flooding connections, opened one after another.
const ROUNDS: usize = 5;
/// The memory that may be retained after all floods, for caches and allocator buffers.
const MAX_MEMORY_GROWTH_BYTES: f64 = 32.0 * 1024.0 * 1024.0;

/// `:method: GET` as a reference to HPACK's static table.
const METHOD_GET: u8 = 0x82;
/// `:method: POST` as a reference to HPACK's static table.
const METHOD_POST: u8 = 0x83;

fn encode_frame(kind: u8, flags: u8, stream: u32, payload: &[u8]) -> Vec<u8> {
    let length = u32::try_from(payload.len()).unwrap_or_default().to_be_bytes();
    let mut frame = vec![length[1], length[2], length[3], kind, flags];
    frame.extend(stream.to_be_bytes());
    frame.extend(payload);
    frame
}

/// Encodes the headers of a request for `https://<host><path>` with HPACK's static table and literals.
fn encode_headers(method: u8, host: &str, path: &str) -> Vec<u8> {
    let mut block = vec![method, 0x87];
    for (index, value) in [(0x04, path), (0x01, host)] {
        block.push(index);
        block.push(u8::try_from(value.len()).unwrap_or_default());
        block.extend(value.bytes());
    }
    block
}

fn build_floods(host: &str) -> Vec<(&'static str, Vec<u8>)> {
    let get = encode_headers(METHOD_GET, host, "/jwk");
    let post = encode_headers(METHOD_POST, host, "/token");
    let repeat_frames =
        |build_frame: &dyn Fn(u32) -> Vec<u8>| (0..FRAMES_PER_FLOOD).map(build_frame).collect::<Vec<_>>().concat();
    let first = encode_frame(HEADERS, END_HEADERS, 1, &post);
    // The header limit is 16 KiB. This header list expands to 1 MiB from one entry of the dynamic table.
    let mut huge = get.clone();
    huge.extend([0x40, 1, b'x', 0x7f, 0x81, 0x1f]);
    huge.extend([b'y'; 4096]);
    huge.extend([0xbe; 250]);
    vec![
        (
            "rapid reset",
            repeat_frames(&|number| {
                let stream = number * 2 + 1;
                let request = encode_frame(HEADERS, END_STREAM | END_HEADERS, stream, &get);
                [request, encode_frame(RST_STREAM, 0, stream, &8u32.to_be_bytes())].concat()
            }),
        ),
        (
            "continuations",
            [encode_frame(HEADERS, 0, 1, &get), repeat_frames(&|_| encode_frame(CONTINUATION, 0, 1, &[]))].concat(),
        ),
        ("empty data", [first.clone(), repeat_frames(&|_| encode_frame(DATA, 0, 1, &[]))].concat()),
        ("data of one byte", [first, repeat_frames(&|_| encode_frame(DATA, 0, 1, b"a"))].concat()),
        ("pings", repeat_frames(&|_| encode_frame(PING, 0, 0, &[7; 8]))),
        (
            "settings",
            repeat_frames(&|number| encode_frame(SETTINGS, 0, 0, &[&[0, 4], &number.to_be_bytes()[..]].concat())),
        ),
        ("window updates", repeat_frames(&|_| encode_frame(WINDOW_UPDATE, 0, 0, &1u32.to_be_bytes()))),
        ("frames of no kind", repeat_frames(&|_| encode_frame(0xfa, 0, 0, b"?"))),
        (
            "a huge header list",
            repeat_frames(&|number| encode_frame(HEADERS, END_STREAM | END_HEADERS, number * 2 + 1, &huge)),
        ),
    ]
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn frame_floods_close_their_connection_and_leak_no_memory() -> Result<()> {
    let fixture = Fixture::new().await?;
    let target_address = fixture.target().https_address;
    let ca_pem = fixture.cluster.ca.pem();
    let mut open = Vec::new();
    let mut before = 0.0;
    let floods = build_floods(&format!("{HOST}:{}", target_address.port()));
    for round in 0..=ROUNDS {
        for (name, frames) in &floods {
            let mut connection = RawConnection::connect(target_address, ca_pem, b"h2").await?;
            connection.send(&[PREFACE, &encode_frame(SETTINGS, 0, 0, &[]), frames].concat()).await?;
            if !connection.wait_for_close().await {
                open.push(name);
            }
        }
        if round == 0 {
            // The first round sets the baseline, since any use of the node retains that much memory.
            before = fixture.metric("process_resident_memory_bytes", &[]).await?;
        }
    }
    let after = fixture.metric("process_resident_memory_bytes", &[]).await?;
    let flooded =
        fixture.metric("woad_connections_closed_total", &[("listener", "https"), ("reason", "flood")]).await?;
    println!("{flooded} floods counted; {} MiB before, {} after", before / 1_048_576.0, after / 1_048_576.0);
    ensure!(open.is_empty(), "the connection stays open: {open:?}");
    ensure!(flooded >= 4.0, "{flooded}");
    ensure!(after - before < MAX_MEMORY_GROWTH_BYTES, "memory grew from {before} to {after} bytes");
    fixture.finish().await
}
