//! Compiles, without protoc, the gRPC protocol used to query etcd and the store that stands in for it.

fn main() -> Result<(), Box<dyn std::error::Error>> {
    println!("cargo:rerun-if-changed=store/proto/rpc.proto");
    let files = protox::compile(["store/proto/rpc.proto"], ["store/proto"])?;
    tonic_prost_build::configure().build_server(false).compile_fds(files)?;
    Ok(())
}
