(* compare_files.ml - reads the output of file_histories.c, and repeats it with the functions that Coq extracted.
   It also checks that the records are [well_written], as the theorems assume. Each record names all that its replica
   has, so its writer [could_read] any earlier state of that replica. *)
open Model
open Trace

let line_id () =
  let run =
    match word () with
    | "found" -> Found (pair ())
    | _ ->
        let dot = pair () in
        Written (dot, int ())
  in
  (run, int ())

let place () =
  match word () with
  | "before" -> Before (line_id ())
  | "after" -> After (line_id ())
  | _ -> Start

let edit () =
  let slot = int () in
  let cuts = list line_id in
  let found = if int () = 1 then Some (pair ()) else None in
  let new_place = place () in
  { slot; cuts; found; new_place; new_lines = list int }

let replicas = Array.make 3 new_replica
let log = Hashtbl.create 64
let edit_log = Hashtbl.create 64
let bases = Hashtbl.create 8 (* what each author last read of each file *)
let named_runs = Hashtbl.create 64
let numbers = Hashtbl.create 16 (* of the members of "presence", by their text *)
let marks = Hashtbl.create 16 (* by those numbers *)
let find_or default table key = Option.value (Hashtbl.find_opt table key) ~default

let all =
  { records = Hashtbl.find log; edits = (fun dot file -> find_or [] edit_log (dot, file)); meaning = Hashtbl.find marks }

let expect_one_meaning what table key value =
  expect what (find_or value table key = value);
  Hashtbl.replace table key value

(* The model does not compute the sum of a deletion. It takes the lines from its own copy of the author's text. *)
let listed_ids naming base = List.sort_uniq compare (List.map id_of (listing naming base))

let member base =
  let member, mark =
    match word () with
    | "deleted" -> (word (), Deleted (listed_ids Oldest base))
    | "live" -> ("live " ^ word (), Deleted (listed_ids OldestLive base))
    | "returned" -> ("returned", Returned)
    | "restored" -> ("restored", Restored)
    | "view" -> ("view", View)
    | name -> failwith ("unknown member: " ^ name)
  in
  let number = find_or (Hashtbl.length numbers) numbers member in
  Hashtbl.replace numbers member number;
  expect_one_meaning "the lines that a sum stands for" marks number mark;
  number

let operation file base () =
  let on_presence act = Either.Right { target = presence_key file; act; only = None } in
  match word () with
  | "edit" -> Either.Left (edit ())
  | "unset" -> on_presence Unset
  | "add" -> on_presence (Insert (member base))
  | "remove" -> on_presence (Remove (member base))
  | name -> failwith ("unknown operation: " ^ name)

let check_edit dot time file base e =
  expect "the lines that an author had" (List.for_all (among (List.map id_of (live base))) e.cuts);
  let run = run_of dot time e in
  expect_one_meaning "the run that a name stands for" named_runs (file, run.name) run

(* A deletion adds both listings, or one if they are equal. *)
let check_deletion base operations =
  let ids_of_mark = function Deleted ids -> Some ids | _ -> None in
  let added_ids o = match o.act with Insert number -> ids_of_mark (all.meaning number) | _ -> None in
  let added = List.sort compare (List.filter_map added_ids operations) in
  if added <> [] then
    expect "the sums of a deletion" (added = List.sort_uniq compare [ listed_ids Oldest base; listed_ids OldestLive base ])

let arrive replica dots = replicas.(replica) <- receive_all all replicas.(replica) dots

let record () =
  let dot = pair () in
  let time = int () in
  let seen = list pair in
  let file = int () in
  let base = (find_or new_replica bases (fst dot, file)).documents file in
  let edits, operations = List.partition_map Fun.id (list (operation file base)) in
  List.iter (check_edit dot time file base) edits;
  check_deletion base operations;

  assert (word () = "saved");
  let saved = List.fold_left (apply_edit dot time) base edits in
  expect "the text of a save" (List.map content (text saved) = list int);

  Hashtbl.add log dot { time; seen; operations };
  Hashtbl.add edit_log (dot, file) edits;
  arrive (fst dot) [ dot ]

let shows state =
  let file = int () in
  let is_created, is_deleted = pair () in
  let shown = lines state file in
  expect "the text" (List.map content shown = list int);
  expect "the ids of the lines" (List.map id_of shown = list line_id);
  expect "whether a file was created" (created all state file = (is_created = 1));
  expect "whether a file is deleted" (deleted all state file = (is_deleted = 1))

let begin_history () =
  history := int ();
  Hashtbl.clear log;
  Hashtbl.clear edit_log;
  Hashtbl.clear bases;
  Hashtbl.clear named_runs;
  Hashtbl.clear numbers;
  Hashtbl.clear marks;
  Array.fill replicas 0 (Array.length replicas) new_replica

let () =
  while true do
    match word () with
    | "history" -> begin_history ()
    | "read" ->
        let replica, file = pair () in
        Hashtbl.replace bases (replica, file) replicas.(replica)
    | "record" -> record ()
    | "receive" ->
        let replica = int () in
        arrive replica (list pair)
    | "shows" -> shows replicas.(int ())
    | "end" ->
        Printf.printf "%d histories of files: the core and the model agree\n" !history;
        exit 0
    | _ -> failwith "the core stopped early"
  done
