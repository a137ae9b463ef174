//! Tests that the node of a key-value store holds back its messages until a sync has succeeded, and drops messages that
//! exceed the maximum delay.

use sim::disk::Write;

use super::*;

/// A node that has written so many bytes, asked for a sync, and then sent a message. Also returns the receiver's inbox.
async fn about_to_sync(folder: &std::path::Path, bytes: usize) -> (Node, Receiver<Frame>) {
    let spec = RealRunSpec { node: Some(|| unreachable!("it does not boot")), ..ch07::replicated_kv::remote().real };
    let [node, other] = [0, 1].map(NodeId::new);
    let me = Identity::among_three(node, folder);
    let disk = Disk::empty(&me.folder);
    let mut links = Links::default();
    let (port, frames) = links::listen(me.cluster).await.unwrap();
    links.set(other, port);
    let mut node = Node::new(me, &spec, disk, links);
    let write = Write::Put { name: "vote".to_owned(), bytes: vec![1; bytes] };
    node.apply_effect(Effect::Write(Box::new(write))).unwrap();
    node.apply_effect(Effect::Sync).unwrap();
    node.send(other, Kind::Message, Bytes(b"voted".to_vec()));
    (node, frames)
}

#[tokio::test]
async fn what_a_store_sends_behind_a_sync_leaves_when_it_is_safe() {
    let folder = tempfile::tempdir().unwrap();
    let (mut node, mut frames) = about_to_sync(folder.path(), 1).await;
    node.commit().unwrap();
    assert_eq!(frames.recv().await.unwrap().body.0, b"voted");
    assert!(node.disk.durable().value("vote").is_some());
}

#[tokio::test]
async fn nothing_that_waits_for_a_sync_leaves_if_that_fails() {
    let folder = tempfile::tempdir().unwrap();
    // A write this large makes the journal start a new file, which fails because the folder is deleted.
    let (mut node, mut frames) = about_to_sync(folder.path(), 5 << 20).await;
    folder.close().unwrap();
    assert!(node.commit().is_err());
    node.send(NodeId::new(1), Kind::Message, Bytes(b"later".to_vec()));
    assert_eq!(frames.recv().await.unwrap().body.0, b"later");
}

#[tokio::test]
async fn a_message_that_is_older_than_the_contract_allows_reaches_no_handler() {
    let folder = tempfile::tempdir().unwrap();
    let (mut node, _) = about_to_sync(folder.path(), 1).await;
    let frame = node.frame(node.me.node, Kind::Message, Bytes::default());
    node.deliver(Frame { sent_us: wall_us() - 2_000, ..frame }).unwrap();
    assert!(!node.on_arrival && node.stamp_us == 0);
}
