(* compare.ml - reads the output of histories.c, and repeats it with the functions that Coq extracted. *)
open Model
open Trace

let action () =
  match Scanf.scanf " %s %d" (fun name n -> (name, n)) with
  | "set", n -> Assign n
  | "unset", _ -> Unset
  | "add", n -> Insert n
  | "remove", n -> Remove n
  | "count", n -> Count n
  | name, _ -> failwith ("unknown operation: " ^ name)

let operation () =
  let target = pair () in
  let act = action () in
  let narrowed = int () = 1 in
  let dots = list pair in
  { target; act; only = (if narrowed then Some dots else None) }

let item () =
  let origin = pair () in
  let index = int () in
  (origin, index, action ())

let copies = Array.make 4 empty
let log = Hashtbl.create 64

let expect_items what writes =
  let model = List.map (fun x -> (x.origin, x.index, x.op.act)) writes in
  expect what (List.sort compare model = List.sort compare (list item))

let shows state =
  let key = pair () in
  let items = attribute state key and times = snd key = 1 in
  expect "a counter" (total state key (List.init (Array.length copies) Fun.id) = int ());
  expect "what is pending" (pending times items = (int () = 1));
  expect_items "the shown value" (Option.to_list (shown times items));
  expect_items "the items" items

let arrive copy dots = copies.(copy) <- receive (Hashtbl.find log) copies.(copy) dots

let () =
  while true do
    match word () with
    | "history" ->
        history := int ();
        Hashtbl.clear log;
        Array.fill copies 0 (Array.length copies) empty
    | "record" ->
        let dot = pair () in
        let time = int () in
        let seen = list pair in
        Hashtbl.add log dot { time; seen; operations = list operation };
        arrive (fst dot) [ dot ]
    | "receive" ->
        let copy = int () in
        arrive copy (list pair)
    | "merge" ->
        let copy, other = pair () in
        copies.(copy) <- merge copies.(copy) copies.(other)
    | "shows" -> shows copies.(int ())
    | "end" ->
        Printf.printf "%d histories: the core and the model agree\n" !history;
        exit 0
    | _ -> failwith "the core stopped early"
  done
